package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.fixtures.EtcdBinary.Series;
import io.lockstep.fixtures.Requests;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random requests get the same responses, field by field, as from a real etcd. Other servers of etcd's API have left gaps
 * between revisions, for which watches then waited (kine #71, #82). They have also used a lease id twice, and given a
 * missing lease the TTL 0 instead of -1.
 */
@Tag("full")
@Tag("core")
class DifferentialTest {
    private static final boolean SOAK = Boolean.getBoolean("lockstep.soak");
    private static final int SEEDS = Integer.getInteger("differential.seeds", SOAK ? 50 : 15);
    private static final int LEASE_SEEDS = Integer.getInteger("differential.leaseSeeds", SOAK ? 15 : 5);
    /** Fewer, as defragmenting takes its time. */
    private static final int UPKEEP_SEEDS = Integer.getInteger("differential.upkeepSeeds", SOAK ? 12 : 3);

    private static final int FIRST_SEED = Integer.getInteger("differential.firstSeed", 1);
    private static final int STEPS_PER_SEED = 400;
    /** After so many seeds that differ the rest would hardly tell more. */
    private static final int MAX_MISMATCHES = Integer.getInteger("differential.maxMismatches", 5);

    @Test
    void randomSteps_sentToBoth_areAnsweredTheSame() {
        compare("keys", SEEDS, StepGenerator::ofKeys);
    }

    @Test
    void randomStepsWithLeases_sentToBoth_areAnsweredTheSame() {
        compare("leases", LEASE_SEEDS, StepGenerator::ofLeases);
    }

    @Test
    void randomCallsOfOperators_sentToBoth_areAnsweredTheSame() {
        compare("upkeep", UPKEEP_SEEDS, StepGenerator::ofUpkeep);
    }

    private static void compare(String what, int seeds, LongFunction<StepGenerator> generators) {
        Path etcd = EtcdBinary.orSkip(Series.V3_7);
        try (Server subject = Servers.startSubject();
                Server oracle = EtcdServer.start(etcd);
                Connection oracleConnection = oracle.connect();
                Connection subjectConnection = subject.connect()) {
            AllowedDifferences allowed = AllowedDifferences.intended();
            DifferentialRun run = new DifferentialRun(oracleConnection, subjectConnection, allowed, generators);
            List<String> mismatches = new ArrayList<>();
            for (int seed = FIRST_SEED; seed < FIRST_SEED + seeds && mismatches.size() < MAX_MISMATCHES; seed++) {
                run.run(seed, STEPS_PER_SEED).ifPresent(mismatch -> mismatches.add(mismatch.describe()));
            }
            System.out.printf(
                    "%s of %s against %s: %d steps, allowed differences met: %s%n%s%n",
                    what, subject.label(), oracle.label(), run.coverage().total(), allowed.met(), run.coverage());
            assertThat(mismatches).as("\n" + String.join("\n", mismatches)).isEmpty();
            assertThat(run.coverage().total()).isEqualTo(seeds * STEPS_PER_SEED);
        }
    }

    /** This one ends every member of an etcd 3.5, at each start anew; ours refuses it, and changes nothing. */
    @Test
    void putThatKeepsWhatItsTransactionDeletes_sentToLockstep_isRefused() {
        ByteString key = ByteString.copyFromUtf8("a");
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(
                                DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(Requests.FIRST)))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(key).setIgnoreLease(true)))
                .build();
        try (Server subject = LockstepServer.start();
                Connection connection = subject.connect()) {
            connection.call(PutRequest.newBuilder().setKey(key).build());
            Response before = connection.call(Requests.everything());
            assertThat(connection.call(txn)).isInstanceOf(Response.Refused.class);
            assertThat(connection.call(Requests.everything())).isEqualTo(before);
        }
    }
}
