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
    void greeting_readOnANodeThatIsCutOff_isStillThere(EmbeddedCluster cluster, KvClient client, List<KvClient> nodes) {
        client.keys().put("greeting", "hello");
        nodes.get(2).keys().get("greeting");
        cluster.cut(2);
        assertEquals(1, nodes.get(2).keys().read("greeting", Consistency.stale()).count());
    }
}
