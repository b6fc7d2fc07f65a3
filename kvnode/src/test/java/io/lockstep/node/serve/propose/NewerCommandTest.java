package io.lockstep.node.serve.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.forward.ForwardResponse;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.MemberRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Commands that need a higher feature level than the floor: see {@link FakeLog#neededBy}. */
class NewerCommandTest {
    private static final int FLOOR = FeatureLevel.FLOOR;
    private static final int NEXT = FLOOR + 1;

    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final FakeLog log = new FakeLog(1);
    private final Proposer proposer = new Proposer(
            1,
            7,
            ProposerLimits.defaults(Duration.ofSeconds(1)),
            log,
            log,
            () -> Runnable::run,
            TestAdmission.control());

    NewerCommandTest() {
        log.serve(proposer);
    }

    @AfterEach
    void close() {
        proposer.close();
        sender.shutdownNow();
    }

    /** Two members; the first one knows it all. */
    private void otherKnows(int level) {
        log.cluster = new ClusterFeatureLevel(1, List.of(member("m1", NEXT + 2), member("m2", level)));
    }

    private static MemberRecord member(String name, int level) {
        return MemberRecord.newBuilder()
                .setMemberId(name.charAt(1) - '0')
                .setName(name)
                .setMaxFeatureLevel(level)
                .setProductVersion("0." + level)
                .build();
    }

    private static Command.Builder needs(int level) {
        return Command.newBuilder().setPut(PutRequest.newBuilder().setLease(level));
    }

    private CompletableFuture<CommandResult> propose(int level) {
        return proposer.propose(needs(level), System.nanoTime() + TimeUnit.SECONDS.toNanos(30));
    }

    private static void assertRefused(CompletableFuture<CommandResult> call, String message) {
        assertThat(call)
                .failsWithin(Duration.ofSeconds(10))
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(KvException.Failed.class)
                .withMessage(message);
    }

    @Test
    void propose_aMemberCannotExecuteIt_isRefusedWithThatMemberUntilItIsUpdated() throws Exception {
        proposer.start(sender);
        otherKnows(FLOOR);
        assertRefused(propose(NEXT), KvError.NOT_ALL_UPDATED.text() + ": m2 (2, runs 0." + FLOOR + ")");
        assertThat(propose(FLOOR).get(60, TimeUnit.SECONDS).rejection()).isNull();
        otherKnows(NEXT);
        assertThat(propose(NEXT).get(60, TimeUnit.SECONDS).rejection()).isNull();
        assertThat(log.applied()).hasSize(2);
    }

    @Test
    void propose_memberWentBackWhileItWaited_isRefused() {
        otherKnows(NEXT);
        CompletableFuture<CommandResult> waiting = propose(NEXT);
        otherKnows(FLOOR);
        proposer.start(sender);
        assertRefused(waiting, KvError.NOT_ALL_UPDATED.text());
        assertThat(log.applied()).isEmpty();
    }

    @Test
    void entry_commandsOfSeveralLevels_saysTheHighest() throws Exception {
        otherKnows(NEXT + 2);
        List<CompletableFuture<CommandResult>> calls =
                List.of(propose(FLOOR), propose(NEXT + 1), propose(NEXT), propose(FLOOR));
        CompletableFuture<ByteString> forwarded =
                proposer.onForwarded(2, forward(1, NEXT).toByteString());
        proposer.start(sender);
        for (CompletableFuture<CommandResult> call : calls) {
            call.get(60, TimeUnit.SECONDS);
        }
        forwarded.get(60, TimeUnit.SECONDS);
        assertThat(log.featureLevels).as("an announcement, and one entry").containsExactly(FLOOR, NEXT + 1);
    }

    static Stream<Arguments> firstLevels() {
        int newest = FeatureLevel.SUPPORTED;
        return Stream.of(
                Arguments.of(0, 1, FLOOR),
                Arguments.of(0, 0, FLOOR),
                Arguments.of(0, NEXT, FLOOR),
                Arguments.of(FLOOR - 1, NEXT, FLOOR),
                Arguments.of(newest, 0, newest),
                Arguments.of(newest + 1, 0, newest),
                Arguments.of(newest, FLOOR, FLOOR));
    }

    @ParameterizedTest(name = "bootstrapped at {0}, the other member has published {1}: level {2}")
    @MethodSource("firstLevels")
    void firstEntry_atALowerLevel_raisesItWithoutWaitingForTheOtherMember(int bootstrapLevel, int other, int level) {
        otherKnows(other);
        log.bootstrapLevel = bootstrapLevel;

        proposer.start(sender);

        await().until(() -> !log.featureLevels.isEmpty());
        assertThat(log.featureLevels).containsExactly(level);
    }

    /** As a member of the previous release packs it. */
    private static ForwardRequest forward(long term, int level) {
        return ForwardRequest.newBuilder()
                .setTerm(term)
                .setPatienceMillis(10_000)
                .setFeatureLevel(level)
                .setCommands(CommandBatch.newBuilder()
                        .setFeatureLevel(level)
                        .addCommands(needs(level))
                        .build()
                        .toByteString())
                .build();
    }

    @Test
    void forwarded_aMemberCannotExecuteIt_isRefusedByTheLeader() throws Exception {
        otherKnows(FLOOR);
        proposer.start(sender);
        ByteString response =
                proposer.onForwarded(2, forward(1, NEXT).toByteString()).get(60, TimeUnit.SECONDS);
        assertThat(ForwardResponse.parseFrom(response))
                .isEqualTo(ForwardResponse.newBuilder()
                        .setOutcome(ForwardResponse.Outcome.FAILED)
                        .setError(KvError.NOT_ALL_UPDATED.name())
                        .build());
    }

    @Test
    void forward_commandsOfSeveralLevels_saysTheHighest() {
        otherKnows(NEXT);
        log.follow(new CompletableFuture<>());
        propose(FLOOR);
        propose(NEXT);
        propose(FLOOR);
        proposer.start(sender);
        await().until(() -> log.forwarded.size() == 1);
        assertThat(log.forwarded.get(0).getFeatureLevel()).isEqualTo(NEXT);
    }
}
