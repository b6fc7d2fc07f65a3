package io.lockstep.jepsen.history;

import io.lockstep.harness.cluster.SharedPrefix;
import java.util.Set;

/**
 * The restore of a site that shares prefixes, from an older backup. The site's writes in this time span may be lost,
 * and its reads may show replaced values.
 *
 * @param fromNanos the peer has every write that the site acknowledged before this time
 * @param toNanos when the restored site had caught up with its peer
 * @param copied the prefixes at which the site was refused, and joined as a copy
 * @param droppedVersions how many versions the site had dropped because their keys had too many
 */
public record SiteRestore(String site, long fromNanos, long toNanos, Set<SharedPrefix> copied, long droppedVersions) {
    public SiteRestore {
        copied = Set.copyOf(copied);
    }
}
