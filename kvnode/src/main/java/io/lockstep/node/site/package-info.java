/**
 * Replication between sites, and changes of which site leads. {@code rules} decides, {@code source} calls the other
 * site, {@code follow} replicates its changes, and {@code role} changes this site's role. Each of them uses only those
 * named before it. {@code share} fetches the changes of shared prefixes through {@code source}. {@code SiteCoordinator} combines them for the
 * client port, and any thread may call it.
 */
@NullMarked
package io.lockstep.node.site;

import org.jspecify.annotations.NullMarked;
