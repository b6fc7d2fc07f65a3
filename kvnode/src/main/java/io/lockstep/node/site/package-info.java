/**
 * Replication between sites, and changes of which site leads. {@link io.lockstep.node.site.SourceClient} calls another
 * site; any thread may use it. On the leader of a standby, the thread {@code lockstep-site} watches the source and
 * proposes its changes.
 */
@NullMarked
package io.lockstep.node.site;

import org.jspecify.annotations.NullMarked;
