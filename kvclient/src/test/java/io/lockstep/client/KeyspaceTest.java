package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls with text and the client's own types on three real nodes, with and without a prefix. */
@Tag("full")
class KeyspaceTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    KeyspaceTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    private static List<String> keys(Found found) {
        return found.keyValues().stream().map(KeyValue::key).toList();
    }

    @Test
    void key_thatDoesNotExist_isEmpty() {
        assertThat(client.keys().get("nobody")).isEmpty();
        assertThat(client.keys().read("nobody").first()).isEmpty();
        assertThat(client.keys().list("nobody")).isEmpty();
        assertThat(client.keys().async().get("nobody").join()).isEmpty();
        assertThat(client.keys().async().read("nobody").join().first()).isEmpty();
    }

    @Test
    void keyValue_ofAWrittenKey_hasTextRevisionsVersionAndLease() {
        try (Lease lease = client.keys().openLease(Duration.ofSeconds(30))) {
            Keyspace all = client.keys();
            long created = all.put("text/a", "1").revision().orElseThrow();
            long changed = all.put("text/a", "zwölf", PutOptions.DEFAULT.lease(lease))
                    .revision()
                    .orElseThrow();

            KeyValue found = client.keys().read("text/a").first().orElseThrow();

            assertThat(found.key()).isEqualTo("text/a");
            assertThat(found.value()).isEqualTo("zwölf");
            assertThat(found.createRevision()).isEqualTo(created);
            assertThat(found.modRevision()).isEqualTo(changed);
            assertThat(found.version()).isEqualTo(2);
            assertThat(found.lease()).isEqualTo(lease.id());
            assertThat(client.keys().async().get("text/a").join()).contains("zwölf");
        }
    }

    @Test
    void read_withOptions_saysHowManyAndHowStale() {
        for (int i = 0; i < 5; i++) {
            client.keys().async().put("many/" + i, "x").join();
        }

        Found some = client.keys().read("many/", GetOptions.DEFAULT.withPrefix().limit(2));
        Found stale = client.keys().read("many/1", Consistency.stale());

        assertThat(keys(some)).containsExactly("many/0", "many/1");
        assertThat(some.count()).isEqualTo(5);
        assertThat(some.served().path()).isEqualTo(Served.Path.LINEARIZABLE);
        assertThat(stale.served().path()).isEqualTo(Served.Path.STALE);
        assertThat(keys(client.keys().async().list("many/").join())).hasSize(5);
    }

    @Test
    void keyspace_withAPrefix_seesAndChangesOnlyItsOwnKeys() {
        Keyspace a = client.keys().withPrefix("team-a/");
        Keyspace b = client.keys().withPrefix("team-b/");
        client.keys().put("team-a", "outside");
        client.keys().put("team-a/", "outside");
        a.put("x", "1");
        a.withPrefix("deep/").put("y", "2");
        b.put("x", "3");

        assertThat(keys(a.list(""))).containsExactly("deep/y", "x");
        assertThat(a.get("x")).contains("1");
        assertThat(client.keys().get("team-a/deep/y")).contains("2");
        assertThat(a.delete("nobody")).isFalse();
        assertThat(a.delete(KeyRange.prefix(""))).isEqualTo(2);
        assertThat(b.get("x")).contains("3");
        assertThat(keys(client.keys().list("team-a"))).containsExactly("team-a", "team-a/");
        assertThatThrownBy(() -> a.put("", "1"))
                .isInstanceOf(DefiniteFailure.class)
                .hasMessage("etcdserver: key is not provided");
    }

    @Test
    void transaction_withAPrefix_comparesWritesAndReadsThere() {
        Keyspace keys = client.keys().withPrefix("txn/");
        Txn take = Txn.when(Compare.missing("owner"))
                .then(Op.put("owner", "me"))
                .otherwise(Op.get("owner"), Op.get("none"));

        TxnResult first = keys.commit(take);
        TxnResult second = keys.commit(take);

        assertThat(first.succeeded()).isTrue();
        assertThat(first.reads()).isEmpty();
        assertThat(client.keys().read("txn/owner").first().orElseThrow().modRevision())
                .isEqualTo(first.acked().revision().orElseThrow());
        assertThat(second.succeeded()).isFalse();
        assertThat(second.reads()).hasSize(2);
        assertThat(second.reads().get(0).first().orElseThrow().key()).isEqualTo("owner");
        assertThat(second.reads().get(1)).isEmpty();
    }

    @Test
    void locks_ofTwoKeyspacesWithOneLease_areTwoLocks() {
        Keyspace a = client.keys().withPrefix("locks-a/");
        Keyspace b = client.keys().withPrefix("locks-b/");
        try (Lease lease = a.openLease(Duration.ofSeconds(30));
                Lease other = a.openLease(Duration.ofSeconds(30));
                Lock ofA = a.lock("jobs", lease, TIMEOUT)) {
            Lock ofB = b.lock("jobs", lease, TIMEOUT);
            Txn guarded = Txn.when(ofB.held()).then(Op.put("guarded", "1"));
            assertThat(b.commit(guarded).succeeded()).isTrue();
            assertThat(client.keys().list("locks-b/jobs/")).hasSize(1);

            ofB.close();

            assertThat(b.commit(guarded).succeeded()).isFalse();
            assertThat(ofA.isHeld()).isTrue();
            b.lock("jobs", other, TIMEOUT).close();
            assertThatThrownBy(() -> a.lock("jobs", other, Duration.ofMillis(200)))
                    .hasMessageContaining("waited behind other callers");
        }
    }

    @Test
    void session_withBlockingCalls_seesItsWritesAndWhatCameBeforeItsLock() {
        Session session = client.session();
        Keyspace keys = session.keys().withPrefix("session/");
        long written = keys.put("a", "1").revision().orElseThrow();

        assertThat(session.token().revision()).isEqualTo(written);
        assertThat(keys.read("a", Consistency.stale()).first().orElseThrow().value())
                .isEqualTo("1");
        client.keys().put("session/a", "2");
        try (Lease lease = keys.openLease(Duration.ofSeconds(30));
                Lock lock = keys.lock("l", lease, TIMEOUT)) {
            assertThat(session.token().revision()).isGreaterThanOrEqualTo(lock.revision());
            assertThat(keys.get("a")).contains("2");
        }
        assertThat(keys.delete("a")).isTrue();
        assertThat(keys.commit(Txn.of(Op.get("a"))).reads().get(0)).isEmpty();
    }
}
