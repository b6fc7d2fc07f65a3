package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Local copies on three real nodes. */
@Tag("full")
class ReplicaTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    ReplicaTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void replica_ofAKeyspace_followsItsChanges() {
        Keyspace team = client.keys().withPrefix("team/");
        team.put("jobs/1", "a");
        team.put("other", "x");
        try (Replica jobs = team.replica("jobs/")) {
            assertThat(jobs.list()).extracting(KeyValue::key).containsExactly("jobs/1");

            TxnResult changed = team.commit(Txn.of(Op.put("jobs/2", "7"), Op.delete("jobs/1")));

            assertThat(jobs.awaitRevision(changed.acked().revision().orElseThrow(), TIMEOUT))
                    .isTrue();
            assertThat(jobs.get("jobs/1")).isEmpty();
            assertThat(jobs.get("jobs/2", Codec.ofText(Object::toString, Integer::valueOf)))
                    .contains(7);
            assertThat(jobs.failure()).isEmpty();
        }
    }

    @Test
    void age_whileOnlyOtherKeysChange_isProvenAgainAndAgain() {
        client.keys().put("quiet/1", "a");
        long start = System.nanoTime();
        try (Replica quiet = client.keys().async().replica("quiet/").join()) {
            long elsewhere = client.keys().put("loud", "1").revision().orElseThrow();

            assertThat(quiet.awaitRevision(elsewhere, TIMEOUT)).isTrue();
            await().atMost(TIMEOUT).until(() -> quiet.age().toNanos() < (System.nanoTime() - start) / 2);
        }
    }

    @Test
    void replica_whoseMemberIsCutOff_stillAnswersAndSaysThatItAges() {
        int leader = cluster.awaitLeader();
        int cut = (leader + 1) % 3;
        client.keys().put("cut/1", "before");
        try (KvClient alone = KvClient.builder()
                        .endpoints(cluster.endpoint(cut))
                        .timeout(Duration.ofSeconds(2))
                        .build();
                KvClient others = KvClient.builder()
                        .endpoints(cluster.endpoint(leader))
                        .timeout(TIMEOUT)
                        .build();
                Replica copy = alone.keys().replica("cut/")) {
            cluster.isolate(cut);
            long missed = others.keys().put("cut/1", "after").revision().orElseThrow();

            await().atMost(TIMEOUT).until(() -> copy.failure().isPresent());
            assertThat(copy.age()).isGreaterThan(Duration.ofSeconds(1));
            assertThat(copy.get("cut/1")).contains("before");

            cluster.heal();
            assertThat(copy.awaitRevision(missed, TIMEOUT)).isTrue();
            assertThat(copy.get("cut/1")).contains("after");
            await().atMost(TIMEOUT).until(() -> copy.failure().isEmpty());
        }
    }

    @Test
    void replica_ofAClosedClient_fails() {
        client.close();

        assertThatThrownBy(() -> client.keys().replica("k")).isInstanceOf(DefiniteFailure.class);
    }
}
