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
        assertThat(client.sync().getString("nobody")).isEmpty();
        assertThat(client.sync().find("nobody")).isEmpty();
        assertThat(client.sync().list("nobody")).isEmpty();
        assertThat(client.getString("nobody").join()).isEmpty();
        assertThat(client.find("nobody").join()).isEmpty();
    }

    @Test
    void keyValue_ofAWrittenKey_hasTextRevisionsVersionAndLease() {
        try (Lease lease = client.sync().openLease(Duration.ofSeconds(30))) {
            Keyspace all = client.withPrefix("");
            long created = all.put("text/a", "1").revision().orElseThrow();
            long changed = all.put("text/a", "zwölf", PutOptions.DEFAULT.lease(lease))
                    .revision()
                    .orElseThrow();

            KeyValue found = client.sync().find("text/a").orElseThrow();

            assertThat(found.key()).isEqualTo("text/a");
            assertThat(found.value()).isEqualTo("zwölf");
            assertThat(found.createRevision()).isEqualTo(created);
            assertThat(found.modRevision()).isEqualTo(changed);
            assertThat(found.version()).isEqualTo(2);
            assertThat(found.lease()).isEqualTo(lease.id());
            assertThat(client.getString("text/a").join()).contains("zwölf");
        }
    }

    @Test
    void read_withOptions_saysHowManyAndHowStale() {
        for (int i = 0; i < 5; i++) {
            client.put("many/" + i, "x").join();
        }

        Found some = client.sync().read("many/", GetOptions.DEFAULT.withPrefix().limit(2));
        Found stale = client.sync().read("many/1", Consistency.stale());

        assertThat(keys(some)).containsExactly("many/0", "many/1");
        assertThat(some.count()).isEqualTo(5);
        assertThat(some.served().path()).isEqualTo(Served.Path.LINEARIZABLE);
        assertThat(stale.served().path()).isEqualTo(Served.Path.STALE);
        assertThat(keys(client.list("many/").join())).hasSize(5);
    }

    @Test
    void keyspace_withAPrefix_seesAndChangesOnlyItsOwnKeys() {
        Keyspace a = client.withPrefix("team-a/");
        Keyspace b = client.withPrefix("team-b/");
        client.sync().put("team-a", "outside");
        client.sync().put("team-a/", "outside");
        a.put("x", "1");
        a.withPrefix("deep/").put("y", "2");
        b.put("x", "3");

        assertThat(keys(a.list(""))).containsExactly("deep/y", "x");
        assertThat(a.getString("x")).contains("1");
        assertThat(client.sync().getString("team-a/deep/y")).contains("2");
        assertThat(a.delete("nobody")).isFalse();
        assertThat(a.delete(KeyRange.prefix(""))).isEqualTo(2);
        assertThat(b.getString("x")).contains("3");
        assertThat(keys(client.sync().list("team-a"))).containsExactly("team-a", "team-a/");
        assertThatThrownBy(() -> a.put("", "1"))
                .isInstanceOf(DefiniteFailure.class)
                .hasMessage("etcdserver: key is not provided");
    }

    @Test
    void transaction_withAPrefix_comparesWritesAndReadsThere() {
        Keyspace keys = client.withPrefix("txn/");
        Txn take = Txn.when(Compare.missing("owner"))
                .then(Op.put("owner", "me"))
                .otherwise(Op.get("owner"), Op.get("none"));

        TxnResult first = keys.commit(take);
        TxnResult second = keys.commit(take);

        assertThat(first.succeeded()).isTrue();
        assertThat(first.reads()).isEmpty();
        assertThat(client.sync().find("txn/owner").orElseThrow().modRevision())
                .isEqualTo(first.acked().revision().orElseThrow());
        assertThat(second.succeeded()).isFalse();
        assertThat(second.reads()).hasSize(2);
        assertThat(second.reads().get(0).first().orElseThrow().key()).isEqualTo("owner");
        assertThat(second.reads().get(1)).isEmpty();
    }

    @Test
    void locks_ofTwoKeyspacesWithOneLease_areTwoLocks() {
        Keyspace a = client.withPrefix("locks-a/");
        Keyspace b = client.withPrefix("locks-b/");
        try (Lease lease = a.openLease(Duration.ofSeconds(30));
                Lease other = a.openLease(Duration.ofSeconds(30));
                Lock ofA = a.lock("jobs", lease, TIMEOUT)) {
            Lock ofB = b.lock("jobs", lease, TIMEOUT);
            Txn guarded = Txn.when(ofB.held()).then(Op.put("guarded", "1"));
            assertThat(b.commit(guarded).succeeded()).isTrue();
            assertThat(client.sync().list("locks-b/jobs/")).hasSize(1);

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
        Keyspace keys = session.sync().withPrefix("session/");
        long written = keys.put("a", "1").revision().orElseThrow();

        assertThat(session.token().revision()).isEqualTo(written);
        assertThat(keys.read("a", Consistency.stale()).first().orElseThrow().value())
                .isEqualTo("1");
        client.sync().put("session/a", "2");
        try (Lease lease = keys.openLease(Duration.ofSeconds(30));
                Lock lock = keys.lock("l", lease, TIMEOUT)) {
            assertThat(session.token().revision()).isGreaterThanOrEqualTo(lock.revision());
            assertThat(keys.getString("a")).contains("2");
        }
        assertThat(keys.delete("a")).isTrue();
        assertThat(keys.commit(Txn.of(Op.get("a"))).reads().get(0)).isEmpty();
    }
}
