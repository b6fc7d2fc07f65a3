/**
 * Disaster recovery, for {@code kv recover}: makes a new cluster from the surviving data of an old one. It compares the
 * surviving copies, and replaces the data directories. {@link io.lockstep.node.datadir.recover.ReplicaSelector}
 * decides, and {@link io.lockstep.node.datadir.recover.ClusterRecovery} does the work. No node runs meanwhile, and all
 * work is done on the caller's thread.
 */
@NullMarked
package io.lockstep.node.datadir.recover;

import org.jspecify.annotations.NullMarked;
