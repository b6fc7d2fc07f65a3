package io.lockstep.cli.site;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.client.Sites.Switched;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "switch",
        description =
                "Makes this standby the leading site. The old leading site becomes its standby. No write is lost.",
        footer = {
            "",
            "Writes are refused for a moment, and the command reports for how long. If it fails, run it again: it"
                    + " resumes an unfinished switch, and does nothing if this site already leads. If the source is an"
                    + " etcd, stop its writers first; this site takes over once the etcd has had no change for five"
                    + " seconds.",
            "",
            "Examples:",
            "  kv site switch --site b                b takes over",
            "  kv site switch --abort                 cancels a stuck switch; the old leading site leads again",
            "  kv site switch --endpoints 10.1.0.1:2379 --user root --other-user root:secret"
        })
final class SiteSwitchCommand extends SiteRoleCommand {
    @Mixin
    OtherSiteOptions other = new OtherSiteOptions();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = DurationConverter.class,
            description = "How long to wait for this site to catch up and take over. Default: 60s.")
    Duration timeout = Duration.ofSeconds(60);

    @Option(names = "--abort", description = "Cancel an unfinished switch. Works at either of the two sites.")
    boolean abort;

    SiteSwitchCommand(Console console) {
        super(console);
    }

    @Override
    public ProgressIndicator progress() {
        return ProgressIndicator.of(console(), "switching");
    }

    @Override
    void change(KvClient client, OutputBuffer out) {
        SiteStatusReader statusReader = new SiteStatusReader(console());
        SiteView site = statusReader.of(client);
        if (abort) {
            abort(client, site, out);
            return;
        }
        if (site.status().role() == Role.LEADS) {
            requireRelated(site);
            out.line(SitePrinter.line(statusReader.withStandbys(site, other, connection)));
            site.status()
                    .standbys()
                    .forEach(standby -> out.line("To have " + statusReader.name(standby.endpoints())
                            + " take over, run this command there: with its --site or --endpoints"));
            return;
        }
        try (KvClient source = other.open(site.status(), connection, console())) {
            Switched done = InterruptibleWait.await(client.sites().takeOver(source, timeout));
            out.line(site.name() + " leads from revision " + SitePrinter.number(done.revision()) + " on"
                    + done.withoutWrites()
                            .map(pause -> "; no site accepted writes for " + pause.toMillis() + " ms")
                            .orElse(""));
        }
    }

    private void abort(KvClient client, SiteView site, OutputBuffer out) {
        if (site.status().role() == Role.LEADS) {
            throw new CommandFailed("no switch is under way: " + SitePrinter.line(site));
        }
        try (KvClient partner = other.open(site.status(), connection, console())) {
            try {
                InterruptibleWait.await(partner.sites().status());
            } catch (ClientException silent) {
                throw new CommandFailed(site.other() + " did not report its status (" + silent.reason()
                        + "), and may have taken" + " over; if it is lost, run " + advice(client, "promote"));
            }
            SiteStatus leads = InterruptibleWait.await(client.sites().abortSwitch(partner));
            out.line("the switch is aborted: "
                    + (leads.clusterId() == site.status().clusterId() ? site.name() : site.other())
                    + " leads again, at revision " + SitePrinter.number(leads.revision()));
        }
    }
}
