package io.lockstep.cli.site;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SharedPrefixComparisonResult;
import io.lockstep.cli.output.SiteComparisonResult;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.share.SharedPrefixVerifier;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.Sites.Comparison;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "verify",
        description =
                "Checks that a standby, or each peer of a shared prefix, has the same data. Writes may continue meanwhile.",
        footer = {
            "",
            "Two Lockstep sites with the same compact revision are compared by hash. Otherwise every key is compared,"
                    + " with its value, version, revisions and lease. If the sites differ, the first differences are"
                    + " printed and the exit code is 1.",
            "",
            "Each shared prefix is compared with each peer: its keys, values and conflicts. A key counts as different only"
                    + " after both sites have merged each other's changes. Keys that can't be decided, because a link is down"
                    + " or they keep changing, are reported as not verified, with exit code 1.",
            "",
            "Examples:",
            "  kv site verify --site b",
            "  kv site verify --other-endpoints etcd-1:2379"
        })
final class SiteVerifyCommand extends ClientCommand {
    @Mixin
    OtherSiteOptions other = new OtherSiteOptions();

    SiteVerifyCommand(Console console) {
        super(console);
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        SiteStatus here = new SiteStatusReader(console()).of(client).status();
        List<SharedPrefixComparisonResult> shared =
                here.role() == SiteStatus.Role.LEADS ? new SharedPrefixVerifier(this, other, client).run() : List.of();
        shared.forEach(result -> result.print(out, output.format));
        boolean needsWhole =
                shared.isEmpty() || (other.endpoints == null && !here.standbys().isEmpty());
        boolean isWholeEqual = !needsWhole || compareWhole(client, here, out);
        return isWholeEqual && shared.stream().allMatch(SharedPrefixComparisonResult::isEqual)
                ? CommandFailed.DONE
                : CommandFailed.FAILED;
    }

    /** Compares all keys with a standby, a source, or the site at {@code --other-endpoints}. */
    private boolean compareWhole(KvClient client, SiteStatus here, OutputBuffer out) {
        SiteStatusReader statusReader = new SiteStatusReader(console());
        try (KvClient there = other.open(here, connection, console());
                ProgressIndicator progress = ProgressIndicator.of(console(), "comparing the sites")) {
            requireSameHistory(client, here, there);
            SiteComparisonResult result = new StoreComparison(client, there, progress).run();
            result.print(
                    out, output.format, statusReader.name(client.endpoints()), statusReader.name(there.endpoints()));
            return result.isEqual();
        }
    }

    /** Fails if the histories have diverged, since such sites may still agree at the compared revision. */
    private static void requireSameHistory(KvClient client, SiteStatus here, KvClient there) {
        Comparison comparison;
        try {
            comparison = InterruptibleWait.await(client.sites().compare(there));
        } catch (ClientException noTimelines) {
            return; // Skip this check: etcd doesn't support it, and comparing the keys reports other failures.
        }
        boolean differs = switch (comparison.kind()) {
            case PARTED -> true;
            case UNRELATED -> here.role() != SiteStatus.Role.LEADS; // independent clusters may still have equal keys
            case AHEAD ->
                here.role() != SiteStatus.Role.LEADS
                        && here.link().flatMap(SiteStatus.Link::problem).isPresent();
            case BEHIND, UNKNOWN -> false;
        };
        if (differs) {
            // The site that does not lead is the one whose changes are at stake.
            boolean leads = here.role() == SiteStatus.Role.LEADS;
            String lost = "lost --other-endpoints " + SiteRoleCommand.urls((leads ? client : there).endpoints());
            throw new CommandFailed((comparison.sharedRevision() == 0
                            ? "the sites have no history in common"
                            : "the sites have diverged after revision "
                                    + SitePrinter.number(comparison.sharedRevision()))
                    + ": " + SiteRoleCommand.advice(leads ? there : client, lost)
                    + " lists what only " + (leads ? "the other" : "this") + " one has");
        }
    }
}
