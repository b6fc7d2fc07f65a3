package io.lockstep.node.datadir.recover;

import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.proto.backup.RecoveryPlan;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.timeline.SiteEndpoints;
import java.util.ArrayList;
import java.util.List;

/** Explains to the operator what a recovery means for clients and for other sites. */
final class RecoveryImpactNotes {
    private RecoveryImpactNotes() {}

    static List<String> of(OfflineMemberState data, RecoveryPlan plan, long quotaBytes) {
        List<String> lines = new ArrayList<>();
        if (plan.getSkippedRevisions() > 0) {
            lines.add("Its revision jumps to " + (data.revision() + plan.getSkippedRevisions())
                    + ", and clients that have seen lost changes read their keys again.");
        }
        SiteRecord site = data.site();
        if (site.getRole() == SiteRecord.Role.FOLLOWS) {
            lines.add("It stays a standby of " + endpoints(site.getSource()) + ".");
        } else if (site.getRole() == SiteRecord.Role.SUPERSEDED) {
            lines.add("Another site was promoted, so it accepts no writes. Once it runs, \"kv recover\" with its"
                    + " --endpoints makes it a standby.");
        }
        for (Site standby : site.getStandbysList()) {
            lines.add(
                    "Its standby may have newer writes: see \"kv site status --endpoints " + endpoints(standby)
                            + "\". If so, promote the standby instead. Otherwise run that command again after the recovery, to see how the standby can follow again.");
        }
        data.warnings(quotaBytes).forEach(warning -> lines.add("Note: " + warning + "."));
        return lines;
    }

    private static String endpoints(Site site) {
        return ShellQuoting.of(String.join(",", SiteEndpoints.current(site)));
    }
}
