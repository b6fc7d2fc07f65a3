package io.lockstep.cli.site;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.UnknownOutcome;
import java.util.Optional;

/**
 * Makes the leading site skip revisions until it is ahead of a site that it has replaced. That site may be far ahead,
 * as after a recovery, and can only follow a site with a higher revision.
 */
record LeadingSiteRevisionBump(KvClient returned, KvClient leads, Console console) {
    /** Returns nothing if the leading site is ahead already, or has not replaced the other one. */
    static Optional<LeadingSiteRevisionBump> ifNeeded(KvClient returned, KvClient leads, Console console) {
        SiteStatusReader statusReader = new SiteStatusReader(console);
        SiteStatus here = statusReader.of(returned).status();
        SiteStatus there = statusReader.of(leads).status();
        return there.role() == SiteStatus.Role.LEADS && here.revision() > there.revision() && hasReplaced(there, here)
                ? Optional.of(new LeadingSiteRevisionBump(returned, leads, console))
                : Optional.empty();
    }

    /** The bump raises the epoch, which must not make an outdated site outrank the one that leads. */
    private static boolean hasReplaced(SiteStatus there, SiteStatus here) {
        boolean isSuccessor = here.source()
                .filter(site -> site.clusterId() == there.clusterId() || there.epoch() == here.epoch())
                .isPresent();
        return there.epoch() > here.epoch() || (here.role() == SiteStatus.Role.SUPERSEDED && isSuccessor);
    }

    /** Says what the leading site's clients will notice. */
    String warning() {
        return name(returned) + " is at a higher revision, so " + name(leads) + " must skip revisions, as in a"
                + " promotion: its history counts as compacted, its watches end, and its writes pause for a moment.";
    }

    void run() {
        try {
            try {
                InterruptibleWait.await(leads.sites().overtake(returned));
            } catch (UnknownOutcome halfDone) {
                InterruptibleWait.await(leads.sites().overtake(returned));
            }
        } catch (ClientException failed) {
            throw new CommandFailed("nothing was deleted: " + name(leads) + " has not skipped revisions ("
                    + failed.reason() + "). Check with " + SiteRoleCommand.advice(leads, "status")
                    + " that it accepts writes, and repeat this command. Meanwhile "
                    + SiteRoleCommand.advice(returned, "lost") + " lists the changes that it lacks");
        }
    }

    private String name(KvClient site) {
        return new SiteStatusReader(console).name(site.endpoints());
    }
}
