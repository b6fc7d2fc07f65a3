package io.lockstep.cli.admin;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.MemberNamesAndEndpoints;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SharedPrefixPrinter;
import io.lockstep.cli.share.SharedPrefixStatusReader;
import io.lockstep.cli.site.SiteStatusReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SharedPrefix.Peer;
import io.lockstep.client.SiteStatus.Link;
import io.lockstep.proto.host.TlsPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "lag",
        description = "Shows how far each member is behind, in a table that refreshes until interrupted.",
        footer = {
            "",
            "LAG is the number of log entries by which a member trails the most advanced one. STALENESS is a proven"
                    + " bound: the member has every write that was acknowledged longer ago than that. It keeps growing on"
                    + " a partitioned member. At a standby, the last line shows the source site's newest revision, and"
                    + " staleness is measured against the source. A line for each peer of a shared prefix gives the same bound for that"
                    + " peer's writes.",
            "",
            "Examples:",
            "  kv lag                                 until Ctrl-C",
            "  kv lag --count 1                       once",
            "  kv lag --interval 200ms | tee lag.txt  plain lines in a pipe"
        })
final class LagCommand implements Callable<Integer> {
    private static final String ROW = "%-22s  %-9s  %6s  %10s  %8s  %12s  %s";

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            defaultValue = "1s",
            converter = DurationConverter.class,
            description = "The time between two refreshes. Default: 1s.")
    Duration interval = Duration.ofSeconds(1);

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Exit after printing N tables. Default: run until interrupted.")
    int count;

    private final Console console;
    /** The height of the table on the screen, which the next table overwrites. */
    private int drawnLines;

    LagCommand(Console console) {
        this.console = console;
    }

    /** One member's status, which is null if the member did not answer. */
    private record MemberStatus(String endpoint, @Nullable StatusResponse status) {}

    /** The site that this standby follows. */
    private record Source(String name, Link link) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (count < 0) {
            throw CommandFailed.usage("--count is " + count + "; it must be 1 or more");
        }
        console.shared().ifPresent(shared -> shared.fill(connection));
        boolean allAnswer = true;
        try (KvClient client = connection.open(console, false)) {
            Map<String, Endpoint> members = members(client);
            for (int round = 0; count == 0 || round < count; round++) {
                if (round > 0) {
                    Thread.sleep(interval.toMillis());
                }
                KvClient quick = client.withTimeout(timeout(interval));
                CompletableFuture<Optional<Source>> source = source(quick, members.values());
                CompletableFuture<List<SharedPrefix>> shares = SharedPrefixStatusReader.forDisplay(quick);
                List<MemberStatus> statuses = statuses(quick, members);
                allAnswer = statuses.stream().allMatch(each -> each.status() != null);
                draw(statuses, source.join(), shares.join());
            }
        }
        return allAnswer ? CommandFailed.DONE : CommandFailed.FAILED;
    }

    /** Returns the timeout of one refresh, so that a hanging member does not delay the table. */
    private static Duration timeout(Duration interval) {
        return interval.compareTo(Duration.ofMillis(500)) < 0 ? Duration.ofMillis(500) : interval;
    }

    /** Returns all members, or the given endpoints if the member list is unavailable. */
    private Map<String, Endpoint> members(KvClient client) {
        Map<String, Endpoint> found = new LinkedHashMap<>();
        try {
            for (Endpoint member : MemberNamesAndEndpoints.of(client).values()) {
                found.put(member.toString(), member);
                if (MemberNamesAndEndpoints.isSkipped(client, member)) {
                    console.note("kv: " + TlsPolicy.skipped(List.of(member.url())));
                }
            }
        } catch (ClientException failed) {
            if (ErrorExplainer.isAuthFailure(failed)) {
                throw new CommandFailed(ErrorExplainer.failure(
                        failed, connection.logInUser(console).isPresent()));
            }
            // Ignore any other failure: the table will show which endpoints don't answer.
        } catch (IllegalArgumentException badUrl) {
            // A member has an invalid client URL, so the given endpoints are used.
        }
        return found.isEmpty() ? connection.endpoints(console) : found;
    }

    private static List<MemberStatus> statuses(KvClient client, Map<String, Endpoint> members) {
        List<CompletableFuture<MemberStatus>> asked = new ArrayList<>();
        members.forEach((name, endpoint) -> asked.add(
                client.maintenance().status(endpoint).handle((status, failure) -> new MemberStatus(name, status))));
        return asked.stream().map(CompletableFuture::join).toList();
    }

    /** Returns the source as the best-informed member sees it. Empty for a leading site and for an etcd. */
    private CompletableFuture<Optional<Source>> source(KvClient client, Collection<Endpoint> members) {
        return SiteStatusReader.ask(client, members)
                .thenApply(known -> known.flatMap(site -> site.source()
                        .flatMap(source -> site.link()
                                .map(link ->
                                        new Source(new SiteStatusReader(console).name(source.endpoints()), link)))));
    }

    private void draw(List<MemberStatus> statuses, Optional<Source> source, List<SharedPrefix> shares) {
        boolean again = drawnLines > 0;
        if (console.colour() && again) {
            console.out().print("\u001b[" + drawnLines + "A\u001b[J");
        }
        if (console.colour() || !again) {
            line(String.format(ROW, "ENDPOINT", "ROLE", "TERM", "APPLIED", "LAG", "REVISION", "STALENESS"));
        }
        long farthest = statuses.stream()
                .filter(member -> member.status() != null)
                .mapToLong(member -> member.status().getRaftAppliedIndex())
                .max()
                .orElse(0);
        for (MemberStatus member : statuses) {
            line(row(member, farthest));
        }
        source.ifPresent(known -> line(row(known)));
        List<String> peers = shares.stream()
                .flatMap(share -> share.peers().stream().map(peer -> row(share, peer)))
                .toList();
        peers.forEach(this::line);
        drawnLines = 1 + statuses.size() + peers.size() + (source.isPresent() ? 1 : 0);
        if (console.out().checkError()) {
            throw new CommandFailed(OutputBuffer.LOST);
        }
    }

    private void line(String text) {
        console.out().println(console.colour() ? text + "\u001b[K" : text);
    }

    private String row(MemberStatus member, long farthest) {
        StatusResponse status = member.status();
        if (status == null) {
            return String.format(ROW, member.endpoint(), "-", "-", "-", "-", "-", console.bad("does not answer"));
        }
        long lag = farthest - status.getRaftAppliedIndex();
        boolean leads = status.getLeader() == status.getHeader().getMemberId();
        String role = leads ? "leader" : status.getIsLearner() ? "learner" : "follower";
        return String.format(
                ROW,
                member.endpoint(),
                status.getLeader() == 0 ? "no leader" : role,
                Long.toUnsignedString(status.getRaftTerm()),
                Long.toUnsignedString(status.getRaftAppliedIndex()),
                lag,
                status.getHeader().getRevision(),
                staleness(status));
    }

    private String row(Source source) {
        String heard = source.link()
                .heardAgo()
                .map(ago -> "heard " + ago.toMillis() + " ms ago")
                .orElse("never heard");
        return String.format(
                ROW,
                source.name(),
                "source",
                "-",
                "-",
                "-",
                source.link().newestRevision(),
                source.link().connected() ? console.good(heard) : console.bad("does not answer, " + heard));
    }

    private String row(SharedPrefix share, Peer peer) {
        String name = ControlCharEscaper.line(peer.name() + " " + share.prefix().toStringUtf8());
        String link = SharedPrefixPrinter.link(peer);
        return String.format(
                ROW, name, "peer", "-", "-", "-", "-", peer.works() ? console.good(link) : console.bad(link));
    }

    private String staleness(StatusResponse status) {
        if (!status.getHeader().hasStalenessMillis()) {
            return console.bad("unknown");
        }
        long millis = status.getHeader().getStalenessMillis();
        String text = "<= " + millis + " ms";
        return millis > 2_000 ? console.bad(text) : console.good(text);
    }
}
