package io.lockstep.cli.site;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.JsonLinesStream;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SharedPrefixPrinter;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.client.Sites.Comparison;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "lost",
        description = "Lists the changes that a failed site accepted, but that the promoted site never received. Run it"
                + " against the failed site once it is back.",
        footer = {
            "",
            "Each change is a line of JSON with revision, type, key, value and previous_value. Keys and values that"
                    + " are not UTF-8 are in key_base64, value_base64 and previous_value_base64. Keys with a lease also"
                    + " have lease or previous_lease, and a deletion at the end of a lease has \"expired\":true. The list"
                    + " is complete if the exit code is 0. \"kv site replay\" writes it to the site that leads.",
            "",
            "For revisions that this site has compacted, only the last change of each key is listed, and deletions"
                    + " have no revision. A note on standard error says up to which revision this applies.",
            "",
            "Examples:",
            "  kv site lost --site a > lost.jsonl",
            "  kv site lost --endpoints 10.0.0.1:2379 --since 88112"
        })
final class ListLostChangesCommand extends ClientCommand {
    @Mixin
    OtherSiteOptions other = new OtherSiteOptions();

    @Option(
            names = "--since",
            paramLabel = "REVISION",
            description = "The last revision that both sites have, as \"kv site promote\" printed it. Default: ask the"
                    + " promoted site.")
    long since;

    ListLostChangesCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        if (since < 0) {
            throw CommandFailed.usage("--since is " + since + "; it must not be negative");
        }
    }

    @Override
    public ProgressIndicator progress() {
        return ProgressIndicator.of(console(), "listing the changes");
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        if (since > 0) {
            Optional<KvClient> leads = otherIfKnown(client);
            try {
                return list(client, since, leads);
            } finally {
                leads.ifPresent(KvClient::close);
            }
        }
        SiteStatusReader statusReader = new SiteStatusReader(console());
        SiteView site = statusReader.of(client);
        try (KvClient leads = other.open(site.status(), connection, console())) {
            String name = statusReader.name(leads.endpoints());
            SiteStatus there = leader(statusReader, leads, name);
            Comparison comparison = InterruptibleWait.await(client.sites().compare(leads));
            if (comparison.kind() == Comparison.Kind.BEHIND) {
                note("nothing to list: " + name + " has every change of this site");
                return CommandFailed.DONE;
            }
            if (comparison.kind() != Comparison.Kind.UNKNOWN) {
                return list(client, comparison.sharedRevision(), Optional.of(leads));
            }
            if (follows(site.status(), there) && site.problem().isEmpty()) {
                note("nothing to list: this site is a standby of " + name);
                return CommandFailed.DONE;
            }
            return list(client, sharedRevision(site.status(), there, name), Optional.of(leads));
        }
    }

    private static SiteStatus leader(SiteStatusReader statusReader, KvClient leads, String name) {
        SiteStatus there;
        try {
            there = statusReader.of(leads).status();
        } catch (ClientException silent) {
            throw new CommandFailed(
                    name + " did not report which changes it has (" + silent.reason() + "): name the site that"
                            + " leads now with --other-endpoints, or the last shared revision with --since");
        }
        if (there.role() != Role.LEADS) {
            throw new CommandFailed(name + " does not lead: name the site that does, with --other-endpoints"
                    + there.source()
                            .map(next -> " " + SiteRoleCommand.urls(next.endpoints()))
                            .orElse(""));
        }
        return there;
    }

    /**
     * Connects to the other site if it is known; an etcd knows no other site. With {@code --since}, the other site is
     * needed only if history has been compacted.
     */
    private Optional<KvClient> otherIfKnown(KvClient client) {
        return other.endpoints != null
                ? Optional.of(other.open(other.endpoints, connection, console()))
                : InterruptibleWait.await(SiteStatusReader.ask(client, client.endpoints()))
                        .flatMap(SiteStatus::source)
                        .map(source -> other.open(source, connection, console()));
    }

    private int list(KvClient client, long shared, Optional<KvClient> leads) {
        JsonLinesStream lines = new JsonLinesStream(console().out());
        LostChangesExporter.Written list = LostChangesExporter.write(client, shared, leads, lines);
        try {
            if (list.changes() > 0) {
                lines.finish();
            }
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
        if (list.compacted() > 0) {
            note(
                    "history up to revision " + SitePrinter.number(list.compacted())
                            + " is compacted: up to there, only the last change of each key is listed; from there on the list is complete");
        }
        note(SharedPrefixPrinter.count(list.changes(), "change") + " after revision " + SitePrinter.number(shared));
        return CommandFailed.DONE;
    }

    /**
     * Without timelines, sites remember only the newest promotion, so the last revision that they share may be
     * uncertain. This method then fails, because a wrongly empty list would claim that nothing was lost.
     */
    private static long sharedRevision(SiteStatus here, SiteStatus there, String name) {
        if (there.sharedRevision() != here.revision()) {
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

    private void note(String text) {
        console().note(text);
    }
}
