package io.lockstep.cli.site;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "status",
        description = "Which site leads, which ones follow it, and how far they are.",
        footer = {
            "",
            "Exit code 1 if something is wrong: a site does not answer, no changes arrive, or another site has taken"
                    + " over.",
            "",
            "Examples:",
            "  kv site status --site b                b follows a: revision 88,112, 0 behind, at most 41 ms stale",
            "  kv site status                         of a site that leads, with its standbys",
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
        new SitePrinter(output.format).status(out, site);
        return site.problem().isEmpty() ? CommandFailed.DONE : CommandFailed.FAILED;
    }
}
