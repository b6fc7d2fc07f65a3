package io.lockstep.node.serve.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.Command;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower has forwarded a put, and its connection breaks before the response. */
@Timeout(60)
class ProposalForwarderTest {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final FakeLog leading = new FakeLog(1);
    private final FakeLog following = new FakeLog(1);
    private final CompletableFuture<ByteString> firstResponse = new CompletableFuture<>();
    private final Proposer leader = open(leading);
    private Proposer follower;

    private Proposer open(FakeLog log) {
        ProposerLimits limits = ProposerLimits.defaults(Duration.ofSeconds(1));
        Proposer proposer = new Proposer(1, 7, limits, log, log, () -> Runnable::run, TestAdmission.control());
        log.serve(proposer);
        proposer.start(thread);
        return proposer;
    }

    @BeforeEach
    void forwardPut() throws Exception {
        following.follow(firstResponse);
        follower = open(following);
        follower.propose(
                Command.newBuilder().setPut(PutRequest.getDefaultInstance()),
                System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
        drain();
        following.follow(new CompletableFuture<>());
    }

    @AfterEach
    void close() {
        follower.close();
        leader.close();
        thread.shutdownNow();
    }

    /** Waits for the tasks of the senders, including those that follow a pause. */
    private void drain() throws Exception {
        for (int round = 0; round < 3; round++) {
            thread.schedule(() -> {}, 25, TimeUnit.MILLISECONDS).get();
        }
    }

    private void breakConnection(Function<ByteString, CompletableFuture<ByteString>> response) throws Exception {
        following.queryAnswers.add(
                query -> CompletableFuture.failedFuture(new KvException.Failed(KvError.TIMEOUT_CONNECTION_LOST)));
        following.queryAnswers.add(response);
        firstResponse.completeExceptionally(new KvException.Unknown(KvError.TIMEOUT_CONNECTION_LOST));
        await().until(following.queryAnswers::isEmpty);
        drain();
    }

    private CompletableFuture<ByteString> deliver(int request) {
        return leader.onForwarded(2, following.forwarded.get(request).toByteString());
    }

    @Test
    void request_hadNotArrived_isResent_andRefusedIfItArrivesLate() throws Exception {
        breakConnection(query -> leader.onOutcomeQuery(2, query));

        assertThat(deliver(0).get()).isEqualTo(ForwardedCommands.CANCELLED);
        assertThat(deliver(1).get()).isEqualTo(ForwardedCommands.COMMITTED);
        assertThat(leading.applied()).containsExactly(1L);
    }

    @Test
    void request_wasRefused_isResent() throws Exception {
        leading.refuse(1);
        deliver(0).get();
        breakConnection(query -> leader.onOutcomeQuery(2, query));

        assertThat(following.forwarded).hasSize(2);
    }

    @Test
    void request_awaitsItsCommit_isNotResent() throws Exception {
        leading.hold();
        deliver(0);
        breakConnection(query -> leader.onOutcomeQuery(2, query));
        leading.commitAll();
        drain();

        assertThat(following.forwarded).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void request_leaderHasRestarted_isNotResent(boolean leadsAgain) throws Exception {
        deliver(0).get();
        FakeLog log = new FakeLog(1);
        log.loseLeader();
        try (Proposer restarted = open(log)) {
            if (leadsAgain) {
                log.electAgain(0);
            }
            breakConnection(query -> restarted.onOutcomeQuery(2, query));
        }

        assertThat(following.forwarded).hasSize(1);
    }

    @Test
    void request_leaderOfAnOlderRelease_isNotResent() throws Exception {
        breakConnection(query -> CompletableFuture.failedFuture(new KvException.Failed(KvError.STOPPED)));

        assertThat(following.forwarded).hasSize(1);
    }
}
