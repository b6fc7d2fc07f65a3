package io.lockstep.cli;

import io.lockstep.api.RangeRequest;
import io.lockstep.cli.output.LostChange;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.output.Text;
import io.lockstep.client.Consistency;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Role;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "lost",
        description =
                "On a site that was lost and runs again: every change that the site that took over never received.",
        footer = {
            "",
            "Each change is a line of JSON with revision, type, key, value and previous_value. Keys and values that"
                    + " are no",
            "text are in key_base64, value_base64 and previous_value_base64.",
            "",
            "Where this site has compacted its history, only the last change of each key can be found: a note says up"
                    + " to",
            "which revision, and deletions there have no revision.",
            "",
            "Examples:",
            "  kv site lost --site a > lost.jsonl",
            "  kv site lost --endpoints 10.0.0.1:2379 --since 88112"
        })
final class SiteLostCommand extends ClientCommand {
    @Mixin
    OtherSite other = new OtherSite();

    @Option(
            names = "--since",
            paramLabel = "REVISION",
            description =
                    "The last revision that both sites have, as \"kv site promote\" printed it. Default: the site that"
                            + " took over is asked.")
    long since;

    private long count;

    SiteLostCommand(Console console) {
        super(console);
    }

    @Override
    void check() {
        if (since < 0) {
            throw CommandFailed.usage("--since is " + since + "; it must be a revision");
        }
    }

    @Override
    int run(KvClient client, Text out) {
        SiteLook look = new SiteLook(console());
        SiteView site = look.of(client);
        long newest = newest(client);
        if (since > 0) {
            long compacted = new LostChanges(client, since, this::print).fromHistory(since, newest);
            if (compacted > 0) {
                note("history up to revision " + SitePrinter.number(compacted) + " is compacted");
                new LostChanges(client, since, this::print).fromHistory(compacted, newest);
            }
            return done(since);
        }
        try (KvClient leads = other.open(site.status(), connection, console())) {
            SiteStatus there = look.of(leads).status();
            String name = look.name(leads.endpoints());
            if (follows(site.status(), there)) {
                note("nothing to list: this site is a standby of " + name);
                return CommandFailed.DONE;
            }
            long shared = sharedRevision(site.status(), newest, there, name);
            LostChanges changes = new LostChanges(client, shared, this::print);
            long compacted = changes.fromHistory(shared, newest);
            if (compacted > 0) {
                changes.fromKeys(compacted, leads, newest(leads));
                note("history up to revision " + SitePrinter.number(compacted)
                        + " is compacted: of what changed before,"
                        + " the last change of each key is listed; from there on the list is complete");
                changes.fromHistory(compacted, newest);
            }
            return done(shared);
        }
    }

    /** The last revision that the other site has from this one. Fails rather than guesses: an empty list says that nothing was lost. */
    private static long sharedRevision(SiteStatus here, long newest, SiteStatus there, String name) {
        if (there.role() != Role.LEADS) {
            throw new CommandFailed(
                    name + " does not lead: if another site has taken over, name it with --other-endpoints");
        }
        // Sites remember only the newest promotion. A later one has revisions that this site never reached.
        boolean isOfLaterPromotion = here.role() != Role.FOLLOWS && there.sharedRevision() > newest;
        if (there.sharedRevision() == 0 || isOfLaterPromotion) {
            throw new CommandFailed(name + " does not know the last revision that came from this site:"
                    + " give it with --since, as \"kv site promote\" printed it");
        }
        return there.sharedRevision();
    }

    private static boolean follows(SiteStatus standby, SiteStatus source) {
        return standby.role() == Role.FOLLOWS
                && standby.source()
                        .filter(site -> site.clusterId() == source.clusterId())
                        .isPresent();
    }

    private int done(long shared) {
        note(SitePrinter.number(count) + " changes after revision " + SitePrinter.number(shared));
        return CommandFailed.DONE;
    }

    private void note(String text) {
        console().note(text);
    }

    private static long newest(KvClient site) {
        RangeRequest.Builder any =
                RangeRequest.newBuilder().setKey(KeyPages.ZERO).setCountOnly(true);
        Consistency.stale().applyTo(any);
        return Waiting.on(site.range(any.build())).getHeader().getRevision();
    }

    private void print(LostChange change) {
        count++;
        Text line = console().text();
        change.print(line);
        print(line);
    }
}
