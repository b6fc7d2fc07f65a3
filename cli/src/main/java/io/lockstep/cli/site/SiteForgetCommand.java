package io.lockstep.cli.site;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "forget",
        description =
                "Removes a standby, or a lost site, from the leading site's records. Use it when that site is gone for"
                        + " good.",
        footer = {
            "",
            "A standby that is still running registers again by itself.",
            "",
            "Examples:",
            "  kv site forget b",
            "  kv site forget 10.1.0.1:2379           as \"kv site status\" names it"
        })
final class SiteForgetCommand extends SiteRoleCommand {
    @Parameters(
            index = "0",
            paramLabel = "SITE",
            description = "The site's name, or the client address of one of its members.")
    String standby = "";

    SiteForgetCommand(Console console) {
        super(console);
    }

    @Override
    void change(KvClient client, OutputBuffer out) {
        SiteStatusReader statusReader = new SiteStatusReader(console());
        String wanted = RawArgumentBytes.text(standby);
        SiteStatus status = statusReader.of(client).status();
        for (Site known : Stream.concat(status.standbys().stream(), status.others().stream())
                .toList()) {
            boolean isMeant = statusReader.name(known.endpoints()).equals(wanted)
                    || known.endpoints().stream()
                            .map(Endpoint::toString)
                            .anyMatch(wanted.replaceFirst("^https?://", "").split(",", -1)[0]::equals);
            if (isMeant) {
                InterruptibleWait.await(client.sites().forget(known.clusterId()));
                out.line(wanted + " is forgotten");
                return;
            }
        }
        throw new CommandFailed(statusReader.name(client.endpoints()) + " knows no standby \"" + wanted
                + "\": \"kv site status\" shows them");
    }
}
