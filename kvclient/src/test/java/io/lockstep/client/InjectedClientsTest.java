package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/** The clients that {@code @Lockstep} passes to a test. The extension's own module can't see the client. */
@Tag("full")
@Lockstep
class InjectedClientsTest {
    private static final List<KvClient> OF_METHODS = new ArrayList<>();
    private static KvClient ofClass;

    InjectedClientsTest(List<KvClient> nodes) {
        OF_METHODS.addAll(nodes);
    }

    @BeforeAll
    static void keep(KvClient client) {
        ofClass = client;
    }

    @AfterAll
    static void clients_afterTheirMethod_areClosed() {
        assertThat(ofClass.keys().read("k", Consistency.stale())).isEmpty();
        for (KvClient client : OF_METHODS) {
            assertThatThrownBy(() -> client.keys().get("k")).hasMessageContaining("closed");
        }
    }

    @Test
    void clients_ofTheClusterAndOfEachNode_callThose(EmbeddedCluster cluster, KvClient client, List<KvClient> nodes) {
        OF_METHODS.add(client);
        assertThat(client.endpoints()).hasSize(3);
        for (int node = 0; node < 3; node++) {
            assertThat(nodes.get(node).endpoints()).hasSize(1);
            assertThat(nodes.get(node)
                            .keys()
                            .read("k", Consistency.stale())
                            .served()
                            .member())
                    .isEqualTo(cluster.node(node).memberId());
        }
    }

    @Test
    @ExtendWith(OwnClient.class)
    void client_thatAnotherExtensionSupplies_comesFromThere(KvClient client) {
        assertThat(client).isSameAs(ofClass);
    }

    static final class OwnClient extends TypeBasedParameterResolver<KvClient> {
        @Override
        public KvClient resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return ofClass;
        }
    }
}
