package io.lockstep.cli.site;

import io.lockstep.cli.command.ConfirmationPrompt;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Role;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "detach",
        description = "Makes this standby independent: it accepts writes, and its source continues to lead.",
        footer = {
            "",
            "Use it for a drill, or to split off a copy. Nothing that is written here reaches the source. Clients"
                    + " that list both sites stay with the source. If the"
                    + " source is lost, use \"kv site promote\" instead, which also stops the source when it returns.",
            "",
            "Examples:",
            "  kv site detach --site b",
            "  kv site follow a --site b --force      after the drill: b is a standby again"
        })
final class SiteDetachCommand extends SiteRoleCommand {
    @Option(names = "--yes", description = "Don't ask for confirmation. Without a terminal, the command never asks.")
    boolean yes;

    SiteDetachCommand(Console console) {
        super(console);
    }

    @Override
    void change(KvClient client, OutputBuffer out) {
        SiteView site = new SiteStatusReader(console()).of(client);
        if (site.status().role() == Role.LEADS) {
            if (!site.status().detached()) {
                throw new CommandFailed(site.name() + " leads, and only a standby can be detached: send the command to"
                        + " the standby, with its --site or --endpoints");
            }
            out.line(SitePrinter.line(site));
            return;
        }
        if (!yes
                && !ConfirmationPrompt.confirm(
                        site.other() + " will have one standby less. Detach " + site.name() + "?", console())) {
            throw new CommandFailed("nothing was changed");
        }
        SiteStatus done = InterruptibleWait.await(client.sites().detach());
        out.line(site.name() + " is independent of " + site.other() + " from revision "
                + SitePrinter.number(done.revision()) + " on, and accepts writes");
        done.warnings().forEach(warning -> out.line("warning: " + warning));
    }
}
