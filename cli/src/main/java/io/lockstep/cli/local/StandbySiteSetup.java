package io.lockstep.cli.local;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.site.SiteStatusReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Makes a new local cluster follow the leading local site, and waits until it has caught up and registered there. */
final class StandbySiteSetup {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** How long a new link may have a problem before the user is told. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final LocalSite site;
    private final Console console;

    StandbySiteSetup(LocalSite site, Console console) {
        this.site = site;
        this.console = console;
    }

    private static LocalSite first(LocalSite site) {
        return site.withName(LocalSite.FIRST);
    }

    /** Fails unless the first site is running, and no other server has taken the port of one of its nodes. */
    static void requireSource(LocalSite site, String need, Console console) throws IOException {
        LocalSite first = first(site);
        try (LocalCluster source = LocalCluster.openReadOnly(first, console)) {
            if (source.nodes().stream().allMatch(node -> node.pid().isEmpty())) {
                throw new CommandFailed("site " + site.name() + " needs to " + need + " site " + first.name()
                        + ", which does not run: start that with " + first.command("up"));
            }
            for (LocalNode node : source.nodes()) {
                Optional<String> taken = node.pid().isEmpty() ? node.portTaken() : Optional.empty();
                if (taken.isPresent()) {
                    throw new CommandFailed("at site " + first.name() + ", " + taken.get() + ": stop it");
                }
            }
        }
    }

    void follow(Duration timeout) throws IOException {
        SiteStatusReader statusReader = new SiteStatusReader(console);
        boolean isLinking = false;
        try (KvClient standby = client(site, console)) {
            SiteStatus status = statusReader.of(standby).status();
            if (status.role() == Role.LEADS && status.epoch() == 0 && !status.detached()) {
                isLinking = true;
                InterruptibleWait.await(standby.sites().follow(source(statusReader), false));
                isLinking = false;
            }
            SiteView now = awaitCaughtUp(standby, statusReader, timeout);
            console.printLine(SitePrinter.line(now));
            if (now.status().role() == Role.FOLLOWS) {
                console.printLine("Next: " + first(site).typedCall("put greeting hello", console) + "; "
                        + site.typedCall("get greeting", console) + " --consistency stale --show-staleness; "
                        + site.typedCall("lag", console) + "; " + site.typedCall("site switch", console));
            }
        } catch (ClientException failed) {
            // A standby takes its source's users, possibly while this command waits for it.
            if (!isLinking && ReadinessCheck.isAboutCaller(String.valueOf(failed.getMessage()))) {
                console.printLine("site " + site.name() + " runs, and requires authentication: "
                        + site.typedCall("site status --user NAME", console) + " shows its progress");
                return;
            }
            throw new CommandFailed("site " + site.name() + " runs, but has not become a standby: "
                    + ErrorExplainer.failure(
                            failed, new ConnectionOptions().logInUser(console).isPresent()));
        }
    }

    static KvClient client(LocalSite of, Console console) throws IOException {
        return client(of.cluster().endpoints().stream().map(Endpoint::parse).toList(), console);
    }

    private static KvClient client(List<Endpoint> endpoints, Console console) {
        ConnectionOptions connection = new ConnectionOptions();
        connection.endpoints = endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(","));
        return connection.open(console, false);
    }

    /** Returns the endpoints to follow. After a switch, the first site is itself a standby of another site. */
    private List<Endpoint> source(SiteStatusReader statusReader) throws IOException {
        requireSource(site, "follow", console);
        try (KvClient first = client(first(site), console)) {
            return statusReader.of(first).status().source().map(Site::endpoints).orElse(first.endpoints());
        }
    }

    private SiteView awaitCaughtUp(KvClient standby, SiteStatusReader statusReader, Duration timeout)
            throws IOException {
        long began = System.nanoTime();
        String reported = "";
        while (true) {
            SiteView now = statusReader.of(standby);
            boolean hasAll = now.status()
                    .link()
                    .filter(link -> link.newestRevision() > 0
                            && link.connected()
                            && link.problem().isEmpty())
                    .filter(link ->
                            now.status().copiedRevision() == 0 && now.status().behind() == 0)
                    .isPresent();
            if (now.status().role() != Role.FOLLOWS || (hasAll && isRegistered(now.status(), statusReader))) {
                return now;
            }
            long waited = System.nanoTime() - began;
            String problem = withAdvice(now.problem());
            if (waited > timeout.toNanos()) {
                throw new CommandFailed("site " + site.name() + " has not caught up within " + timeout.toSeconds()
                        + " s: " + SitePrinter.line(now)
                        + (problem.isEmpty() ? "" : " (" + problem + ")") + "; see "
                        + '"' + site.typedCall("site status", console) + '"');
            }
            if (waited > QUIET_NANOS && !problem.isEmpty() && !problem.equals(reported)) {
                console.note("kv: still waiting for site " + site.name() + " to catch up: " + problem);
                reported = problem;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** A node names its own flags, which {@code kv up} does not have. */
    private String withAdvice(String problem) {
        return problem.contains("--site-user")
                ? problem + "; for a local site, set " + LocalNode.SITE_USER + " and " + LocalNode.SITE_PASSWORD_FILE
                        + ", and run " + site.command("down") + " and " + site.command("up")
                : problem;
    }

    /** The standby registers at its source in the background. A refusal is final, and its status reports it. */
    private boolean isRegistered(SiteStatus standby, SiteStatusReader statusReader) {
        if (standby.link().flatMap(SiteStatus.Link::unregistered).isPresent()) {
            return true;
        }
        try (KvClient source = client(standby.source().orElseThrow().endpoints(), console)) {
            return statusReader.of(source).status().standbys().stream()
                    .anyMatch(known -> known.clusterId() == standby.clusterId());
        } catch (ClientException failed) {
            // The standby has caught up, so don't ask for a log-in only to see its registration.
            if (ReadinessCheck.isAboutCaller(String.valueOf(failed.getMessage()))) {
                return true;
            }
            throw failed;
        }
    }
}
