package io.lockstep.jepsen.run;

import com.google.protobuf.ByteString;
import io.lockstep.node.boot.wiring.FaultInjectionDecorator;
import io.lockstep.node.serve.propose.FeatureLevelGate;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.log.CommandOrBuilder;

/**
 * Makes a node treat the deletion of one key as a command of its newest feature level, for the tests of upgrades. The
 * system property {@link Release#NEWEST_KEY_PROPERTY} names the key. A deletion within a numbered batch does not count.
 */
public final class NewestFeatureLevelDecorator implements FaultInjectionDecorator {
    @Override
    public FeatureLevelGate levels(FeatureLevelGate levels) {
        ByteString key = ByteString.copyFromUtf8(System.getProperty(Release.NEWEST_KEY_PROPERTY, ""));
        if (key.isEmpty()) {
            return levels;
        }
        return new FeatureLevelGate() {
            @Override
            public ClusterFeatureLevel cluster() {
                return levels.cluster();
            }

            @Override
            public int bootstrapLevel() {
                return levels.bootstrapLevel();
            }

            @Override
            public int neededBy(CommandOrBuilder command) {
                return command.getDeleteRange().getKey().equals(key)
                        ? FeatureLevel.SUPPORTED
                        : levels.neededBy(command);
            }
        };
    }
}
