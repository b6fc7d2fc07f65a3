package io.lockstep.cli.site;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.Compared;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.Sites.Comparison;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "verify",
        description = "Compares this site with the other one at the same revision, also under load.",
        footer = {
            "",
            "Two Lockstep sites whose history is equally compacted compare a hash each. Otherwise every key is"
                    + " compared, with",
            "its value, versions, revisions and lease. Exit code 1 if they differ; the first differences are shown.",
            "",
            "Examples:",
            "  kv site verify --site b",
            "  kv site verify --other-endpoints etcd-1:2379",
        })
final class SiteVerifyCommand extends ClientCommand {
    @Mixin
    OtherSite other = new OtherSite();

    SiteVerifyCommand(Console console) {
        super(console);
    }

    @Override
    public int run(KvClient client, Text out) {
        SiteLook look = new SiteLook(console());
        SiteStatus here = look.of(client).status();
        try (KvClient there = other.open(here, connection, console());
                Progress progress = Progress.of(console(), "comparing the sites")) {
            requireSameHistory(client, here, there);
            Compared result = new StoreComparison(client, there, progress).run();
            result.print(out, output.format, look.name(client.endpoints()), look.name(there.endpoints()));
            return result.isEqual() ? CommandFailed.DONE : CommandFailed.FAILED;
        }
    }

    /** Two sites that have parted may still agree at the revision that is compared. */
    private static void requireSameHistory(KvClient client, SiteStatus here, KvClient there) {
        Comparison comparison;
        try {
            comparison = Waiting.on(client.sites().compare(there));
        } catch (ClientException noTimelines) {
            return; // an etcd has none, and any other failure shows again when the keys are compared
        }
        boolean differs = switch (comparison.kind()) {
            case PARTED -> true;
            case UNRELATED -> here.role() != SiteStatus.Role.LEADS; // separate clusters may well be equal
            case AHEAD ->
                here.role() != SiteStatus.Role.LEADS
                        && here.link().flatMap(SiteStatus.Link::problem).isPresent();
            case BEHIND, UNKNOWN -> false;
        };
        if (differs) {
            throw new CommandFailed((comparison.sharedRevision() == 0
                            ? "the sites have no history in common"
                            : "the sites have parted after revision " + SitePrinter.number(comparison.sharedRevision()))
                    + ": " + SiteCommand.advice(client, "lost --other-endpoints " + SiteCommand.urls(there.endpoints()))
                    + " lists what only this one has");
        }
    }
}
