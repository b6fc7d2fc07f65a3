package io.lockstep.cli.site;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.client.Sites.Comparison;
import io.lockstep.client.Sites.FollowOption;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Turns a site that has returned after a failover into a standby of the site that leads, for {@code kv recover}.
 *
 * <p>It saves the site's own changes, writes them to the leading site, and only then lets the site follow, which erases
 * them. So a second run after an interruption finds the same changes again, and never needs an old file.
 */
public record SupersededSiteRejoin(
        KvClient client, ConnectionOptions connection, OtherSiteOptions other, Console console) {
    /**
     * Returns the endpoints of the site that has taken over, if one has. This site may not know that yet, so its
     * standbys are asked too.
     */
    public Optional<List<Endpoint>> successor(SiteStatus here) {
        if (here.role() != Role.LEADS) {
            return here.source()
                    .filter(source -> here.role() == Role.SUPERSEDED)
                    .map(Site::endpoints);
        }
        Stream<String> known = other.endpoints == null
                ? here.standbys().stream().flatMap(this::usableUrls)
                : Stream.of(other.endpoints);
        for (String endpoints : known.toList()) {
            try (KvClient there = other.open(endpoints, connection, console)) {
                Optional<SiteStatus> status = InterruptibleWait.await(SiteStatusReader.ask(there, there.endpoints()));
                if (status.filter(site -> site.role() == Role.LEADS && site.epoch() > here.epoch())
                        .isPresent()) {
                    return Optional.of(there.endpoints());
                }
                if (other.endpoints != null
                        && status.filter(site -> site.role() == Role.SUPERSEDED).isPresent()) {
                    throw new CommandFailed(name(client) + " leads, and it is " + name(there)
                            + " that needs a recovery: swap --endpoints and --other-endpoints");
                }
            } catch (ClientException silent) {
                console.note("the site at " + endpoints + " did not report its status: " + silent.reason());
            }
        }
        return Optional.empty();
    }

    private Stream<String> usableUrls(Site standby) {
        List<Endpoint> usable = other.usable(standby.endpoints(), connection, console);
        if (usable.isEmpty()) {
            console.note("a standby was not asked: " + OtherSiteOptions.skipped(standby.endpoints()));
            return Stream.empty();
        }
        return Stream.of(OtherSiteOptions.urls(usable));
    }

    /**
     * @param folder where the list of changes is saved
     * @param agrees asks the operator a question
     * @return the exit code
     */
    public int rejoin(List<Endpoint> stored, Path folder, Predicate<String> agrees) {
        try (KvClient leads = other.endpoints == null
                ? other.open(new Site(0, stored), connection, console)
                : other.open(other.endpoints, connection, console)) {
            List<Endpoint> usable = other.usable(stored, connection, console);
            List<Endpoint> successor = usable.isEmpty() ? leads.endpoints() : usable;
            Comparison before = compare(leads, successor);
            say(name(leads) + " has taken over from " + name(client) + ", and has "
                    + (before.kind() == Comparison.Kind.BEHIND
                            ? "all of its changes."
                            : "its changes up to revision " + SitePrinter.number(before.sharedRevision())
                                    + ". The later ones will be saved in a file, and written to " + name(leads)
                                    + " unless their keys have changed there."));
            Optional<LeadingSiteRevisionBump> overtaking = LeadingSiteRevisionBump.ifNeeded(client, leads, console);
            overtaking.map(LeadingSiteRevisionBump::warning).ifPresent(this::say);
            if (!agrees.test("Make " + name(client) + " a standby of " + name(leads) + "?")) {
                return CommandFailed.DONE;
            }
            overtaking.ifPresent(LeadingSiteRevisionBump::run);
            // Stops this site's writes, if it still accepts any, and checks that it can follow.
            follow(successor, FollowOption.KEEP_CHANGES);
            Comparison last = compare(leads, successor);
            Path file = UnreplicatedChanges.newFileIn(folder);
            boolean hasOwn = last.kind() != Comparison.Kind.BEHIND
                    && UnreplicatedChanges.write(client, last, Optional.of(leads), file, console) > 0;
            int exitCode = hasOwn ? replay(file, leads) : CommandFailed.DONE;
            follow(successor, FollowOption.FORCE);
            say(name(client) + " follows " + name(leads) + " from now on. To make it lead again, run "
                    + SiteRoleCommand.advice(client, "switch"));
            return exitCode;
        }
    }

    /** A site that learns of its successor at the same moment refuses the request, so it is sent once more. */
    private void follow(List<Endpoint> successor, FollowOption option) {
        try {
            InterruptibleWait.await(client.sites().follow(successor, Set.of(option)));
        } catch (DefiniteFailure overtaken) {
            InterruptibleWait.await(client.sites().follow(successor, Set.of(option)));
        }
    }

    private String name(KvClient site) {
        return new SiteStatusReader(console).name(site.endpoints());
    }

    private Comparison compare(KvClient leads, List<Endpoint> successor) {
        if (new SiteStatusReader(console).of(leads).status().role() != Role.LEADS) {
            throw new CommandFailed("nothing was deleted: " + name(leads) + " does not lead now; see "
                    + SiteRoleCommand.advice(leads, "status"));
        }
        Comparison comparison = InterruptibleWait.await(client.sites().compare(leads));
        if (comparison.sharedRevision() == 0 && Collections.disjoint(successor, leads.endpoints())) {
            throw new CommandFailed("nothing was deleted: " + name(leads) + " has no history in common with "
                    + name(client) + ". The site that has taken over is " + SiteRoleCommand.urls(successor)
                    + ": give its addresses with --other-endpoints, or leave that out");
        }
        if (!comparison.proven() || comparison.sharedRevision() == 0) {
            throw new CommandFailed("nothing was deleted: the sites can't prove which changes they share. "
                    + SiteRoleCommand.advice(
                            client,
                            "follow " + TokenizedLine.escape(SiteRoleCommand.urls(leads.endpoints())) + " --force")
                    + " saves all changes of " + name(client) + " in a file, and makes it a standby");
        }
        return comparison;
    }

    private int replay(Path file, KvClient leads) {
        say("The changes are saved in " + file);
        SiteReplayCommand replay = new SiteReplayCommand(console);
        replay.connection = other.connection(SiteRoleCommand.urls(leads.endpoints()), connection);
        // The site has kept these changes until now, so they are not from a failover that was already dealt with.
        replay.force = true;
        replay.load(file.toString());
        OutputBuffer out = console.buffer();
        try {
            return replay.run(leads, out);
        } finally {
            replay.tryPrint(out);
        }
    }

    private void say(String line) {
        console.printLine(ControlCharEscaper.line(line));
    }
}
