package io.lockstep.node.serve.propose;

import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.log.CommandOrBuilder;

/** Decides which commands every member can execute; only those may enter the log. Thread-safe and cheap. */
@FunctionalInterface
public interface FeatureLevelGate {
    /** The cluster's feature level, according to the state that this node has applied. */
    ClusterFeatureLevel cluster();

    /** The feature level that every member must support to execute the command. */
    default int neededBy(CommandOrBuilder command) {
        return FeatureLevel.neededBy(command);
    }
}
