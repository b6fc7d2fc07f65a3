package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.embedded.EmbeddedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class ToStringTest extends WithCompetingClients {
    ToStringTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void lease_beforeAndAfterClosing_showsItsIdAndState() {
        Lease lease = keys.openLease(TTL);
        String text = "Lease[id=%x, ttl=3600 s, alive=%b]";

        assertThat(lease).hasToString(text.formatted(lease.id(), true));
        lease.close();
        assertThat(lease).hasToString(text.formatted(lease.id(), false));
    }

    @Test
    void mutex_seenFromAnotherThread_showsThatThisClientHoldsIt() throws Exception {
        Mutex mutex = keys.mutex("stock");

        mutex.lock();
        try {
            assertThat(result(inAnotherThread(mutex::toString))).isEqualTo("Mutex[name=stock, heldByThisClient=true]");
        } finally {
            mutex.unlock();
        }
        assertThat(mutex).hasToString("Mutex[name=stock, heldByThisClient=false]");
    }

    @Test
    void replica_withASecret_showsOnlyItsPrefixAndRevision() {
        long revision = keys.put("config/password", "secret").revision().orElseThrow();

        assertThat(keys.replica("config/")).hasToString("Replica[prefix=config/, revision=" + revision + "]");
    }
}
