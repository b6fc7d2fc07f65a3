package application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.KvClient;
import io.lockstep.isolated.IsolatedCluster;
import io.lockstep.isolated.Lockstep;
import io.lockstep.node.embedded.EmbeddedCluster;
import org.junit.jupiter.api.Test;

/** lockstep-isolated works on one class path with the server and its extension. */
class BothClustersTest {
    @Test
    @Lockstep(nodes = 3)
    void leaderKilled_valueSurvives(IsolatedCluster cluster, KvClient client) {
        client.keys().put("greeting", "hello");
        cluster.kill(cluster.awaitLeader());
        cluster.awaitLeader();
        assertEquals("hello", client.keys().get("greeting").orElseThrow());
    }

    @Test
    @Lockstep(nodes = 1, tls = true, flags = "--client-cert-auth")
    void clusterWithTls_injectedClientHasTheCertificates(KvClient client) {
        client.keys().put("greeting", "hello");
        assertEquals("hello", client.keys().get("greeting").orElseThrow());
    }

    @Test
    @Lockstep(nodes = 1)
    @io.lockstep.node.junit.Lockstep(nodes = 1)
    void bothAnnotations_startTwoClusters(IsolatedCluster isolated, EmbeddedCluster embedded) {
        try (KvClient first = KvClient.builder().endpoints(isolated.endpoint(0)).build();
                KvClient second =
                        KvClient.builder().endpoints(embedded.endpoint(0)).build()) {
            first.keys().put("greeting", "hello");
            assertTrue(second.keys().get("greeting").isEmpty());
        }
    }
}
