package io.lockstep.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.timing.StepTracker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InlineLogAppenderTest {
    @Test
    void append_lockHolderBeginsToSyncAVote_isRefusedWithoutWaitingForTheDisk() throws Exception {
        JRaftSystemProperties.apply();
        ProfilerSignalGuard.keepFromJraft();
        NodeImpl jraft = new NodeImpl("group", new PeerId("member.invalid", 1));
        StepTracker voteWrites = new StepTracker();
        JRaftLock lock = new JRaftLock(jraft, voteWrites);
        CompletableFuture<Status> outcome = new CompletableFuture<>();
        Thread loop = new Thread(
                () -> new InlineLogAppender(jraft, lock).append(ByteBuffer.allocate(1), 1, outcome::complete));

        lock.tryRun(() -> {
            loop.start();
            await().atMost(Duration.ofMinutes(1)).until(() -> loop.getState() != Thread.State.RUNNABLE);
            voteWrites.run(() -> assertThat(outcome).succeedsWithin(Duration.ofSeconds(20)));
        });
        loop.join();

        assertThat(ProposalStatusClassifier.classify(outcome.join())).isInstanceOf(KvException.Failed.class);
    }
}
