package io.lockstep.jepsen.run;

import com.google.protobuf.ByteString;
import io.lockstep.node.boot.wiring.Decorator;
import io.lockstep.node.serve.propose.Levels;
import io.lockstep.node.state.apply.ClusterLevel;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.log.CommandOrBuilder;

/**
 * Makes a node treat the deletion of one key as a command of its newest feature level, for the tests of upgrades. The
 * system property {@link Release#NEWEST_KEY_PROPERTY} names the key. A deletion within a numbered batch does not count.
 */
public final class NewestLevelKey implements Decorator {
    @Override
    public Levels levels(Levels levels) {
        ByteString key = ByteString.copyFromUtf8(System.getProperty(Release.NEWEST_KEY_PROPERTY, ""));
        if (key.isEmpty()) {
            return levels;
        }
        return new Levels() {
            @Override
            public ClusterLevel cluster() {
                return levels.cluster();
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
