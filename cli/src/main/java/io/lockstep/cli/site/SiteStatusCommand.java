package io.lockstep.cli.site;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OtherSite;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.share.SharesLook;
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
            "The exit code is 1 if a site does not answer, if no changes arrive, or if another site has taken over.",
            "",
            "Examples:",
            "  kv site status --site b                b follows a: revision 88,112, 0 behind, at most 41 ms stale",
            "  kv site status                         at the leading site, also shows its standbys",
            "  kv site status -w json"
        })
final class SiteStatusCommand extends ClientCommand {
    @Mixin
    OtherSite other = new OtherSite();

    SiteStatusCommand(Console console) {
        super(console);
    }

    @Override
    public int run(KvClient client, Text out) {
        SiteLook look = new SiteLook(console());
        SiteView site = look.withStandbys(look.of(client), other, connection);
        if (site.status().role() == SiteStatus.Role.LEADS) {
            site = site.withShares(Waiting.on(SharesLook.forDisplay(client)));
        }
        new SitePrinter(output.format).status(out, site);
        return site.problem().isEmpty() ? CommandFailed.DONE : CommandFailed.FAILED;
    }
}
