package io.lockstep.client;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The example of docs/use/embedding.md. {@code EmbeddingGuideTest} checks that the page has these lines. */
@Tag("full")
class TradeExampleTest {
    @Test
    @Lockstep(nodes = 3)
    void cutOffNode_answersStaleReadsOnly(EmbeddedCluster cluster, List<KvClient> nodes) {
        Keyspace far = nodes.get(2).keys().withTimeout(ofSeconds(30));
        far.put("price", "10");
        assertEquals("10", far.get("price").orElseThrow());
        cluster.cut(2);
        nodes.get(cluster.awaitLeader()).keys().withTimeout(ofSeconds(30)).put("price", "12");
        Found old = far.read("price", Consistency.stale());
        assertEquals("10", old.first().orElseThrow().value());
        System.out.println(old.served()); // its age, such as: at most 87 ms stale
        assertThrows(DefiniteFailure.class, () -> nodes.get(2).keys().get("price")); // needs a majority
        cluster.heal();
        assertEquals("12", far.get("price").orElseThrow());
    }
}
