package io.lockstep.cli.site;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.share.SharedPrefixStatusReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "status",
        description =
                "Shows which site leads, which sites follow it or share prefixes with it, and how far they are behind.",
        footer = {
            "",
            "The exit code is 1 if a site does not answer, if no changes arrive, if another site has taken over,"
                    + " or if a site is less protected than one whose keys it holds.",
            "",
            "Examples:",
            "  kv site status --site b                b follows a: revision 88,112, 0 behind, at most 41 ms stale",
            "  kv site status                         at the leading site, also shows its standbys",
            "  kv site status -w json"
        })
final class SiteStatusCommand extends ClientCommand {
    @Mixin
    OtherSiteOptions other = new OtherSiteOptions();

    SiteStatusCommand(Console console) {
        super(console);
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        SiteStatusReader statusReader = new SiteStatusReader(console());
        SiteView site = statusReader.withStandbys(statusReader.of(client), other, connection);
        if (site.status().role() == SiteStatus.Role.LEADS) {
            site = site.withShares(InterruptibleWait.await(SharedPrefixStatusReader.forDisplay(client)));
        }
        new SitePrinter(output.format).status(out, site);
        return site.problem().isEmpty() ? CommandFailed.DONE : CommandFailed.FAILED;
    }
}
