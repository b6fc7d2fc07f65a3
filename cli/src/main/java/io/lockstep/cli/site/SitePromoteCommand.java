package io.lockstep.cli.site;

import io.lockstep.cli.command.ConfirmationPrompt;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.client.Sites.Promoted;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "promote",
        description =
                "Makes this standby the leading site after its source has failed. Changes that it has not received are"
                        + " lost.",
        footer = {
            "",
            "The command first reports how many revisions are missing. It is refused while the source still answers;"
                    + " in that case use \"kv site switch\", which loses nothing.",
            "",
            "Examples:",
            "  kv site promote --site b",
            "  kv site lost --site a                  once a is back: lists what b never received"
        })
final class SitePromoteCommand extends SiteRoleCommand {
    @Option(
            names = "--force",
            description =
                    "Promote even if the source answers, if nothing has arrived from it, if this site was detached, or if a full copy is in"
                            + " progress. An unfinished copy is undone.")
    boolean force;

    @Option(names = "--yes", description = "Don't ask for confirmation. Without a terminal, the command never asks.")
    boolean yes;

    SitePromoteCommand(Console console) {
        super(console);
    }

    @Override
    void change(KvClient client, OutputBuffer out) {
        SiteView site = new SiteStatusReader(console()).of(client);
        if (site.status().detached()) {
            promoteDetached(client, site, out);
            return;
        }
        if (site.status().role() == Role.LEADS) {
            requireRelated(site);
            out.line(SitePrinter.line(site));
            return;
        }
        long revision = site.status().revision();
        long newest = site.status().link().map(link -> link.newestRevision()).orElse(0L);
        Optional<Duration> heard = site.status().link().flatMap(link -> link.heardAgo());
        // A source that can't be followed may have a different history, so its revision is not comparable. The link
        // counts as connected for a while after the last response, so it says nothing about the present.
        Optional<String> refusal = site.status()
                .link()
                .filter(link -> link.connected())
                .flatMap(link -> link.problem())
                .filter(problem -> !problem.startsWith("the source does not answer"));
        print(console()
                .buffer()
                .line(
                        refusal.isPresent()
                                ? "the changes of " + site.other() + " don't arrive: what is missing after revision "
                                        + SitePrinter.number(revision) + " is not known"
                                : missing(site.other(), newest, revision, heard)));
        if (!yes
                && !ConfirmationPrompt.confirm("Promote " + site.name() + " without the missing changes?", console())) {
            throw new CommandFailed("nothing was changed");
        }
        Promoted done = InterruptibleWait.await(client.sites().promote(force));
        out.line(site.name() + " leads, in epoch " + done.epoch() + ". Its next revision is "
                + SitePrinter.number(done.revision() + 1) + "; up to " + SitePrinter.number(done.sharedRevision())
                + " it has the changes of " + site.other());
    }

    private void promoteDetached(KvClient client, SiteView site, OutputBuffer out) {
        if (force
                && !yes
                && !ConfirmationPrompt.confirm(
                        "Promote " + site.name() + " with the writes of its drill?", console())) {
            throw new CommandFailed("nothing was changed");
        }
        Promoted done = InterruptibleWait.await(client.sites().promote(force));
        out.line(
                site.name() + " leads, in epoch " + done.epoch() + ". Its next revision is "
                        + SitePrinter.number(done.revision() + 1)
                        + "; it lacks what its former source wrote since the detach, and that site must not serve clients again");
    }

    /**
     * Returns a line such as "a was at revision 89,315 when last heard, 2.1 s ago; 1,203 revisions are missing here".
     */
    private static String missing(String source, long newest, long here, Optional<Duration> heard) {
        if (newest == 0 || heard.isEmpty()) {
            return source + " has not answered since this site's members started: what is missing after revision "
                    + SitePrinter.number(here) + " is not known";
        }
        long missing = Math.max(0, newest - here);
        return source + " was at revision " + SitePrinter.number(newest) + " when last heard, "
                + SitePrinter.ago(heard.get()) + "; "
                + (missing == 0
                        ? "this site has that revision, but lacks any later writes"
                        : SitePrinter.number(missing) + " revisions are missing here, plus any later writes");
    }
}
