package io.lockstep.node.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.jraft.JRaftInternals;
import io.lockstep.node.raft.jraft.SlowDiskElectionNode;
import io.lockstep.node.raft.log.GuardedStorageFactory;
import io.lockstep.node.raft.transport.PeerIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One real member with entries in its log, which gets the requests of two members that have stopped. */
@Tag("full")
class SlowDiskElectionNodeTest {
    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static RaftConfig config;
    private static SlowDiskElectionNode node;
    private static GuardedStorageFactory storages;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(directory, 3).startAll();
        cluster.commit("entry");
        cluster.awaitSame();
        cluster.close();
        config = cluster.nodes.get(0).start().config();
        node = (SlowDiskElectionNode) NodeManager.getInstance().get(config.groupId(), PeerId.parsePeer(id(0)));
        storages = (GuardedStorageFactory) node.getOptions().getServiceFactory();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void vote_inANewTerm_takesOneWriteAndIsOnDisk() throws IOException {
        long term = storages.term() + 1;
        long before = writes();

        assertThat(grants(1, term, term - 1)).isTrue();

        assertThat(writes() - before).isEqualTo(1);
        assertThat(onDisk().getTerm()).isEqualTo(term);
        assertThat(onDisk().getVotedfor()).isEqualTo(id(1));
        assertThat(grants(2, term, term - 1)).isFalse();
    }

    /** After a restart, JRaft would grant a stored vote without comparing the logs. */
    @Test
    void vote_forACandidateThatLacksEntries_isNotStored() throws IOException {
        long term = storages.term() + 1;

        assertThat(grants(1, term, 0)).isFalse();

        assertThat(onDisk().getTerm()).isEqualTo(term);
        assertThat(onDisk().getVotedfor())
                .as("the stored vote")
                .isEqualTo(PeerId.emptyPeer().toString());
        assertThat(grants(2, term, term - 1)).isTrue();
        assertThat(onDisk().getVotedfor()).isEqualTo(id(2));
    }

    @Test
    void timers_afterTermsWithoutALeader_areLongUntilALeaderIsHeard() {
        for (int failed = 0; failed < 4; failed++) {
            grants(1, storages.term() + 1, 0);
        }
        heartbeat(storages.term() - 1);
        assertThat(timeoutsMillis()).containsOnly(8_000);

        heartbeat(storages.term());
        assertThat(timeoutsMillis()).containsOnly(1_000);
    }

    @Test
    void preVote_grantedAfterTheLeaderIsBack_startsNoElection() {
        long term = storages.term();
        RequestVoteResponse grant =
                RequestVoteResponse.newBuilder().setTerm(term).setGranted(true).build();
        Lock lock = JRaftInternals.get().writeLock(node);
        lock.lock(); // keeps the election timer from forgetting the leader
        try {
            heartbeat(term);
            node.handlePreVoteResponse(PeerId.parsePeer(id(1)), term, grant);
            node.handlePreVoteResponse(PeerId.parsePeer(id(2)), term, grant);
        } finally {
            lock.unlock();
        }
        assertThat(storages.term()).isEqualTo(term);
    }

    /** A shutdown holds the monitor while it waits for JRaft's lock, which a vote holds. */
    @Test
    void vote_whileTheNodesMonitorIsHeld_doesNotWait() {
        SlowDiskElectionNode monitor = node;
        long term = storages.term();
        synchronized (monitor) {
            assertThat(CompletableFuture.supplyAsync(() -> grants(1, term + 1, term)))
                    .succeedsWithin(TestCluster.TIMEOUT);
        }
    }

    private static Stream<Integer> timeoutsMillis() {
        JRaftInternals internals = JRaftInternals.get();
        return Stream.of(internals.electionTimer(node), internals.voteTimer(node))
                .map(RepeatedTimer::getTimeoutMs);
    }

    private static boolean grants(int candidate, long term, long lastLogTerm) {
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setGroupId(config.groupId())
                .setServerId(id(candidate))
                .setPeerId(id(0))
                .setTerm(term)
                .setLastLogTerm(lastLogTerm)
                .setLastLogIndex(1_000)
                .setPreVote(false)
                .build();
        return ((RequestVoteResponse) node.handleRequestVoteRequest(request)).getGranted();
    }

    private static void heartbeat(long term) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId(config.groupId())
                .setServerId(id(1))
                .setPeerId(id(0))
                .setTerm(term)
                .setPrevLogTerm(0)
                .setPrevLogIndex(0)
                .setCommittedIndex(0)
                .build();
        node.handleAppendEntriesRequest(request, null);
    }

    private static long writes() {
        return storages.voteWrites().stepCounter() / 2;
    }

    private static StablePBMeta onDisk() throws IOException {
        return new ProtoBufFile(config.voteDirectory().resolve("raft_meta").toString()).load();
    }

    private static String id(int member) {
        return PeerIds.of(cluster.members.get(member).address()).toString();
    }
}
