package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationProgressTest {
    private static final InstallSnapshotRequest UP_TO_42 = InstallSnapshotRequest.newBuilder()
            .setGroupId("group")
            .setServerId("leader")
            .setPeerId("peer")
            .setTerm(1)
            .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(42).setLastIncludedTerm(1))
            .setUri("remote://leader/1")
            .build();

    private final ReplicationProgress progress = new ReplicationProgress();

    @Test
    void installedSnapshot_isWhatThePeerHas_asSoonAsItIsSentNoMore() {
        List<Long> matched = new ArrayList<>();
        PendingRequest.Callback observed =
                progress.observe(UP_TO_42, (response, error) -> matched.add(progress.matchedIndex()));
        assertThat(progress.isInstalling()).isTrue();

        observed.complete(response(true), null);

        assertThat(progress.isInstalling()).isFalse();
        assertThat(matched).containsExactly(42L);
    }

    @Test
    void refusedSnapshot_isNothing() {
        progress.observe(UP_TO_42, (response, error) -> {}).complete(response(false), null);

        assertThat(progress.matchedIndex()).isZero();
        assertThat(progress.isInstalling()).isFalse();
    }

    private static InstallSnapshotResponse response(boolean success) {
        return InstallSnapshotResponse.newBuilder()
                .setTerm(1)
                .setSuccess(success)
                .build();
    }

    /** The watchdog ends a leader whose peers seem to lack entries. */
    @Test
    void responsesInAnotherOrder_takeNothingBack() {
        Runnable large = entriesUpTo(1, 90);
        Runnable small = entriesUpTo(1, 100);
        small.run();
        large.run();
        assertThat(progress.matchedIndex()).isEqualTo(100);
    }

    @Test
    void laterTerm_countsAgain() {
        entriesUpTo(1, 100).run();
        entriesUpTo(3, 95).run();
        assertThat(progress.matchedIndex()).isEqualTo(95);
    }

    @Test
    void farPeer_isCurrentAsOfTheRequestThatCoveredTheCommitIndex() {
        long beforeNanos = System.nanoTime();
        entriesUpTo(1, 99).run();
        Runnable covering = entriesUpTo(1, 100);
        long afterNanos = System.nanoTime() + 1;
        assertThat(progress.hasAllCommittedAt(beforeNanos)).isFalse();

        covering.run();

        assertThat(progress.hasAllCommittedAt(beforeNanos)).isTrue();
        assertThat(progress.hasAllCommittedAt(afterNanos)).isFalse();
    }

    /** Sends a request with the commit index 100; the peer's response comes when that is run. */
    private Runnable entriesUpTo(long term, long index) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId("group")
                .setServerId("leader")
                .setPeerId("peer")
                .setTerm(term)
                .setPrevLogTerm(term)
                .setPrevLogIndex(index)
                .setCommittedIndex(100)
                .setData(ByteString.EMPTY)
                .build();
        AppendEntriesResponse has = AppendEntriesResponse.newBuilder()
                .setTerm(term)
                .setSuccess(true)
                .build();
        PendingRequest.Callback observed = progress.observe(request, (response, error) -> {});
        return () -> observed.complete(has, null);
    }
}
