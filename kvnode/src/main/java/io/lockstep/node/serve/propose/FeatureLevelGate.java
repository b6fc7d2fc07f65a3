package io.lockstep.node.serve.propose;

import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.log.CommandOrBuilder;

/**
 * Decides whether every member can execute a command, which is required before the command may enter the log. The
 * decision is based on the cluster's feature level, a number that identifies the set of commands that the cluster may
 * use. The methods are thread-safe and cheap to call.
 */
public interface FeatureLevelGate {
    /** The cluster's feature level, according to the state that this node has applied. */
    ClusterFeatureLevel cluster();

    /** The level of the release with which this member bootstrapped its cluster; 0 if it did not. */
    int bootstrapLevel();

    /** The feature level that every member must support to execute the command. */
    default int neededBy(CommandOrBuilder command) {
        return FeatureLevel.neededBy(command);
    }
}
