package application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.client.Consistency;
import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.LockstepExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PartitionedReaderTest {
    @RegisterExtension
    static final LockstepExtension LOCKSTEP = LockstepExtension.ofThree();

    @Test
    void greeting_readOnANodeThatIsCutOff_isStillThere() {
        EmbeddedCluster cluster = LOCKSTEP.cluster();
        try (KvClient writer = KvClient.builder()
                        .endpoints(cluster.endpoints().toArray(String[]::new))
                        .build();
                KvClient reader = KvClient.builder()
                        .channels(List.of(cluster.channel(2)))
                        .build()) {
            writer.keys().put("greeting", "hello");
            reader.keys().get("greeting");
            cluster.isolate(2);
            assertEquals(1, reader.keys().read("greeting", Consistency.stale()).count());
        }
    }
}
