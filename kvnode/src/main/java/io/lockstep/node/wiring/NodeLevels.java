package io.lockstep.node.wiring;

import com.google.protobuf.ByteString;
import io.lockstep.node.apply.ClusterLevel;
import io.lockstep.node.apply.FeatureLevel;
import io.lockstep.node.propose.Levels;
import io.lockstep.proto.log.CommandOrBuilder;
import java.util.function.Supplier;

/**
 * Supplies the proposer with the feature levels of the cluster and of each command.
 *
 * <p>For tests of upgrades, the system property {@code lockstep.test.newest-level-key} names a key. Its deletion counts
 * as a command that only members with this software can execute.
 */
final class NodeLevels implements Levels {
    static final String PROPERTY = "lockstep.test.newest-level-key";

    private final Supplier<ClusterLevel> cluster;
    private final ByteString newestLevelKey = ByteString.copyFromUtf8(System.getProperty(PROPERTY, ""));

    NodeLevels(Supplier<ClusterLevel> cluster) {
        this.cluster = cluster;
    }

    @Override
    public ClusterLevel cluster() {
        return cluster.get();
    }

    @Override
    public int neededBy(CommandOrBuilder command) {
        return !newestLevelKey.isEmpty()
                        && command.hasDeleteRange()
                        && command.getDeleteRange().getKey().equals(newestLevelKey)
                ? FeatureLevel.SUPPORTED
                : Levels.super.neededBy(command);
    }
}
