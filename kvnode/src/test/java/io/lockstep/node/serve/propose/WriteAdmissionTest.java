package io.lockstep.node.serve.propose;

import static io.lockstep.node.base.admission.TestAdmission.GREEDY;
import static io.lockstep.node.base.admission.TestAdmission.MODEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.proto.log.Command;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class WriteAdmissionTest {
    private static final int LIMIT = AdaptivePendingLimit.MIN;
    private static final byte[] SMALL = new byte[100];
    private static final byte[] LARGE = new byte[1 << 20];
    private static final Command.Builder PUT = parse("put {}");

    private final AdmissionControl control = TestAdmission.control();
    private final WriteAdmission admission =
            new WriteAdmission(new ProposerLimits.Admission(16_384, 48 << 20, 100), LIMIT, control);

    private static Command.Builder parse(String text) {
        try {
            return TextFormat.parse(text, Command.class).toBuilder();
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(e);
        }
    }

    private CompletableFuture<Permit> write(Command.Builder command, ClientId client, byte[] encoded) {
        Permit permit = admission.tryAdmit(command, client, encoded.length);
        var caller = new PendingCall.Caller(Runnable::run, System.nanoTime(), Deadlines.after(60_000_000_000L), null);
        return permit == null
                ? admission.await(command, client, new PendingCall(1, encoded, 1, caller))
                : CompletableFuture.completedFuture(permit);
    }

    private List<CompletableFuture<Permit>> herd(int clients, Command.Builder command, byte[] encoded) {
        return Stream.generate(() -> write(command, TestAdmission.newClient(), encoded))
                .limit(clients)
                .toList();
    }

    private static boolean isAdmitted(CompletableFuture<Permit> write) {
        return write.isDone() && !write.isCompletedExceptionally();
    }

    @Test
    void burst_atTheLowestLimit_waitsAndIsServed() {
        List<CompletableFuture<Permit>> burst = herd(4_000, PUT, SMALL);
        assertThat(burst).filteredOn(CompletableFuture::isDone).hasSize(LIMIT);
        burst.forEach(write -> write.getNow(null).release());
        assertThat(admission.delayed()).as("lets the limit grow").isEqualTo(4_000 - LIMIT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lease_revoke {}",
                "log_in {}",
                "delete_range {key: 'k'}",
                "txn {compare {} success {request_delete_range {key: 'k'}}}",
                "batch {writes {command {lease_revoke {}}}}"
            })
    void writeThatFreesSomething_behindABacklog_usesTheBoundedReserve(String command) {
        herd(2 * LIMIT, PUT, SMALL);
        assertThat(write(parse("delete_range {key: 'a' range_end: 'z'}"), MODEST, SMALL))
                .isNotDone();
        assertThat(herd(1_000, parse(command), SMALL))
                .filteredOn(WriteAdmissionTest::isAdmitted)
                .hasSize(WriteAdmission.RESERVED);
    }

    @Test
    void deletion_thatComparesARange_mayNotUseTheReserve() {
        herd(2 * LIMIT, PUT, SMALL);
        Command.Builder scan =
                parse("txn {compare {key: 'a' range_end: 'z'} success {request_delete_range {key: 'k'}}}");

        assertThat(write(scan, MODEST, SMALL)).isNotDone();
    }

    @Test
    void reserve_heldByCallsWhoseConnectionBroke_admitsOthers() {
        herd(LIMIT + WriteAdmission.RESERVED, parse("log_in {}"), SMALL);
        CompletableFuture<Permit> revoke = write(parse("lease_revoke {}"), MODEST, SMALL);
        assertThat(revoke).isNotDone();

        admission.update(new WriteAdmission.Load(LIMIT, WriteAdmission.RESERVED, 0, false));

        assertThat(revoke).isCompleted();
    }

    @Test
    void modestClient_nextToLargeWritesThatFillTheQueue_startsAtOnce() {
        for (int i = 0; i < 100; i++) {
            write(PUT, GREEDY, LARGE);
        }
        assertThat(TestAdmission.refusals(control)).containsOnlyKeys("writes");
        assertThat(write(PUT, MODEST, SMALL)).isCompleted();
    }

    @Test
    void largeWrites_atTheLowestLimit_stillFillAFarLink() {
        for (int i = 0; i < 16; i++) {
            assertThat(write(PUT, MODEST, new byte[100 << 10])).isCompleted();
        }
    }

    @Test
    void largeWrites_atTheHighestLimit_stayWithinTheirMemory() {
        admission.update(new WriteAdmission.Load(16_384, 0, 0, false));
        assertThat(herd(100, PUT, LARGE))
                .filteredOn(WriteAdmissionTest::isAdmitted)
                .hasSize(16);
    }

    @Test
    void applyThread_lags_clientsWaitAndRenewalsPass() {
        admission.update(new WriteAdmission.Load(LIMIT, 0, 0, true));
        CompletableFuture<Permit> second = herd(2, PUT, SMALL).get(1);
        assertThat(second).isNotDone();
        assertThat(write(parse("renew_leases {}"), ClientId.NODE, SMALL)).isCompleted();
        assertThat(write(parse("follow {}"), ClientId.NODE, SMALL)).isCompletedExceptionally();
        admission.update(new WriteAdmission.Load(LIMIT, 0, 0, false));
        assertThat(second).isCompleted();
    }
}
