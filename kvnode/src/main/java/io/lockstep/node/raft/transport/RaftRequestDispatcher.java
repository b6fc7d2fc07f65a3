package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.transport.FrameCodec.Inbound;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the requests of peers to JRaft, and chooses the thread on which each request runs:
 *
 * <ul>
 *   <li>Heartbeats and small AppendEntries requests run on the event loop that received them, because waking another
 *       thread costs more than handling them. The exception is a request that would wait for the disk. This happens
 *       because JRaft syncs a new term on the calling thread, and holds its lock during the sync.
 *   <li>Larger AppendEntries requests run in order on the single append thread that JRaft selects for the sender. Small
 *       requests that arrive while larger ones are queued run there too.
 *   <li>All other requests run on a thread pool, because a request to install a snapshot blocks its thread until the
 *       download is complete.
 * </ul>
 *
 * <p>This class deliberately does not notify JRaft when a stream ends. JRaft would then stop the append thread while
 * holding a lock that this thread needs in order to exit. As a result, the member would respond to nothing for 15 s
 * after every lost connection.
 *
 * <p>JRaft does not need the notification either, for three reasons. Its data about a connection belongs to a pair of
 * members, and not to a stream. It numbers the requests in the order in which they run on the append thread. And each
 * accepted request is answered, even if its stream is gone.
 */
public final class RaftRequestDispatcher extends RaftService {
    private static final Logger LOG = LoggerFactory.getLogger(RaftRequestDispatcher.class);
    private static final int EINTERNAL = 1004;
    private static final int EBUSY = 1009;
    private static final int MAX_THREADS = 64;
    private static final int SMALL_BYTES = 64 << 10;

    private final String groupId;
    private final String selfText;
    private final AppendEntriesRequestProcessor appendEntries;
    private final Map<MessageType, RpcProcessor<?>> processors = new EnumMap<>(MessageType.class);
    private final ThreadPoolExecutor pool;
    private final FirstEntryAppendFilter appendFilter;
    private final Runnable onEntriesAppended;
    /** When a leader last sent something. Written by event loops, read by the watchdog. */
    private volatile long heardNanos = System.nanoTime();

    /** The sender of the AppendEntries with the newest term. Written by event loops, read by callers' threads. */
    private volatile RaftLeadership heardLeader = new RaftLeadership(0, 0, false);

    /** The commit index in the latest AppendEntries. Written by event loops, read by callers' threads. */
    private volatile long heardCommitIndex;

    /** The size of the AppendEntries queued or running on JRaft's thread. Updated by event loops and that thread. */
    private final AtomicLong queuedBytes = new AtomicLong();

    /** Set before the first request. */
    private LongPredicate isBacklogFull = queued -> false;

    /** Whether a request of a term would wait for the disk. Set before the first request. */
    private LongPredicate waitsForDisk = term -> false;

    /** Set before the first request, like the next field. */
    private BooleanSupplier leads = () -> false;

    private LongSupplier durableTerm = () -> 0;

    /** @param onEntriesAppended runs after each AppendEntries, on the same thread; must not block */
    public RaftRequestDispatcher(
            String groupId, PeerMember self, FirstEntryAppendFilter appendFilter, Runnable onEntriesAppended) {
        this.groupId = groupId;
        this.appendFilter = appendFilter;
        this.onEntriesAppended = onEntriesAppended;
        this.selfText = PeerIds.text(self.address());
        this.pool = new ThreadPoolExecutor(
                8,
                MAX_THREADS,
                60,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                new DaemonThreads("raft-rpc-" + self.idText() + "-"));
        this.appendEntries = new AppendEntriesRequestProcessor(pool);
        processors.put(MessageType.APPEND_ENTRIES, appendEntries);
        processors.put(MessageType.REQUEST_VOTE, new RequestVoteRequestProcessor(pool));
        processors.put(MessageType.INSTALL_SNAPSHOT, new InstallSnapshotRequestProcessor(pool));
        processors.put(MessageType.GET_FILE, new GetFileRequestProcessor(pool));
        processors.put(MessageType.TIMEOUT_NOW, new TimeoutNowRequestProcessor(pool));
        processors.put(MessageType.PING, new PingRequestProcessor(pool));
    }

    /** Says where to find this member's role. Call it before requests are served. */
    public void setRole(BooleanSupplier leads, LongSupplier durableTerm) {
        this.leads = leads;
        this.durableTerm = durableTerm;
    }

    @Override
    boolean leads() {
        return leads.getAsBoolean();
    }

    @Override
    long followedId() {
        RaftLeadership heard = heardLeader;
        return heard.term() == durableTerm.getAsLong() ? heard.leaderId() : 0;
    }

    /**
     * Sets the condition, tested on a request's term, under which the request must not run on the event loop. Call it
     * before requests are served.
     */
    public void leaveLoopIf(LongPredicate waitsForDisk) {
        this.waitsForDisk = waitsForDisk;
    }

    /**
     * Sets the condition, tested on the total size of the queued requests, under which new entries are refused. Call it
     * before requests are served.
     */
    public void refuseEntriesIf(LongPredicate isBacklogFull) {
        this.isBacklogFull = isBacklogFull;
    }

    /** When the last AppendEntries or InstallSnapshot request arrived from a leader. */
    public long heardNanos() {
        return heardNanos;
    }

    /** The newest leader that has sent entries or heartbeats, whether or not JRaft has handled them. */
    public RaftLeadership heardLeader() {
        return heardLeader;
    }

    public long heardCommitIndex() {
        return heardCommitIndex;
    }

    @Override
    void serve(InboundStream stream, Inbound frame) {
        RpcProcessor<?> processor = processors.get(frame.type());
        if (processor == null || !isAuthentic(stream, frame.message())) {
            stream.answer(frame.id(), error(frame.type() + " does not belong on this stream"));
            return;
        }
        if (frame.type() == MessageType.APPEND_ENTRIES || frame.type() == MessageType.INSTALL_SNAPSHOT) {
            heardNanos = System.nanoTime();
        }
        if (frame.message() instanceof RpcRequests.AppendEntriesRequest sent) {
            heardCommitIndex = sent.getCommittedIndex();
            if (sent.getTerm() > heardLeader.term()) {
                heardLeader = new RaftLeadership(stream.from().memberId(), sent.getTerm(), false);
            }
        }
        if (!(frame.message() instanceof RpcRequests.AppendEntriesRequest append && beginsWithTheFirstEntry(append))) {
            dispatch(processor, stream, frame);
        } else if (appendFilter.needsSnapshot().getAsBoolean()) {
            stream.answer(frame.id(), response(EBUSY, "this member joins with a snapshot"));
        } else {
            dispatch(processor, stream, new Inbound(frame.id(), frame.type(), appendFilter.afterSnapshot(append)));
        }
    }

    private void dispatch(RpcProcessor<?> processor, InboundStream stream, Inbound frame) {
        try {
            if (!(frame.message() instanceof RpcRequests.AppendEntriesRequest append)
                    || (isHeartbeat(append) && waitsForDisk.test(append.getTerm()))) {
                pool.execute(() -> handle(processor, stream, frame));
            } else if (isHeartbeat(append)) {
                handle(processor, stream, frame);
            } else if (append.getEntriesCount() > 0 && isBacklogFull.test(queuedBytes.get())) {
                stream.answer(frame.id(), response(EBUSY, "this member is still applying earlier entries"));
            } else if (isSmall(append) && queuedBytes.get() == 0 && !waitsForDisk.test(append.getTerm())) {
                append(processor, stream, frame);
            } else {
                queue(processor, stream, frame, append);
            }
        } catch (RejectedExecutionException e) {
            stream.answer(frame.id(), response(EBUSY, "too many requests at once"));
        }
    }

    private void queue(
            RpcProcessor<?> processor, InboundStream stream, Inbound frame, RpcRequests.AppendEntriesRequest append) {
        int bytes = append.getSerializedSize();
        queuedBytes.addAndGet(bytes);
        boolean queued = false;
        try {
            executorFor(append).execute(() -> {
                try {
                    append(processor, stream, frame);
                } finally {
                    queuedBytes.addAndGet(-bytes);
                }
            });
            queued = true;
        } finally {
            if (!queued) {
                queuedBytes.addAndGet(-bytes);
            }
        }
    }

    /**
     * Passes an AppendEntries request to JRaft. It is synchronized because JRaft numbers these requests without a lock,
     * and while a peer reconnects, two event loops may receive them.
     */
    private synchronized void append(RpcProcessor<?> processor, InboundStream stream, Inbound frame) {
        handle(processor, stream, frame);
        onEntriesAppended.run();
    }

    @SuppressWarnings("unchecked")
    private static void handle(RpcProcessor<?> processor, InboundStream stream, Inbound frame) {
        try {
            ((RpcProcessor<Message>) processor).handleRequest(new Context(stream, frame.id()), frame.message());
        } catch (RuntimeException e) {
            LOG.error("{} failed", frame.type(), e);
            stream.answer(frame.id(), error("failed: " + e.getMessage()));
        }
    }

    private Executor executorFor(RpcRequests.AppendEntriesRequest append) {
        Executor ordered = appendEntries
                .executorSelector()
                .select(
                        appendEntries.interest(),
                        RpcRequests.AppendEntriesRequestHeader.newBuilder()
                                .setGroupId(append.getGroupId())
                                .setPeerId(append.getPeerId())
                                .setServerId(append.getServerId())
                                .build());
        return ordered == null ? pool : ordered;
    }

    static boolean isHeartbeat(RpcRequests.AppendEntriesRequest append) {
        return append.getEntriesCount() == 0 && !append.hasData();
    }

    /**
     * Whether the request has entries, with at most {@link #SMALL_BYTES} of data. A request without entries is not
     * small: it probes the end of the log, and its response may cause much work.
     */
    static boolean isSmall(RpcRequests.AppendEntriesRequest append) {
        return append.getEntriesCount() > 0 && append.getData().size() <= SMALL_BYTES;
    }

    private static boolean beginsWithTheFirstEntry(RpcRequests.AppendEntriesRequest append) {
        return append.getPrevLogIndex() == 0 && append.getEntriesCount() > 0;
    }

    /** Checks that the sender and receiver named in a JRaft message are the two ends of the stream. */
    private boolean isAuthentic(InboundStream stream, Message message) {
        String from = PeerIds.text(stream.from().address());
        return switch (message) {
            case RpcRequests.AppendEntriesRequest request ->
                isBetween(request.getGroupId(), request.getServerId(), request.getPeerId(), from);
            case RpcRequests.RequestVoteRequest request ->
                isBetween(request.getGroupId(), request.getServerId(), request.getPeerId(), from);
            case RpcRequests.InstallSnapshotRequest request ->
                isBetween(request.getGroupId(), request.getServerId(), request.getPeerId(), from);
            case RpcRequests.TimeoutNowRequest request ->
                isBetween(request.getGroupId(), request.getServerId(), request.getPeerId(), from);
            default -> true;
        };
    }

    private boolean isBetween(String group, String sender, String receiver, String from) {
        return group.equals(groupId) && sender.equals(from) && receiver.equals(selfText);
    }

    static RpcRequests.ErrorResponse error(String text) {
        return response(EINTERNAL, text);
    }

    private static RpcRequests.ErrorResponse response(int code, String text) {
        return RpcRequests.ErrorResponse.newBuilder()
                .setErrorCode(code)
                .setErrorMsg(text)
                .build();
    }

    @Override
    public void close() {
        pool.shutdown();
        appendEntries.destroy();
    }

    private record Context(InboundStream stream, long id) implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            stream.answer(id, (Message) response);
        }

        @Override
        public Connection getConnection() {
            return stream;
        }

        @Override
        public String getRemoteAddress() {
            return stream.from().address().hostPort();
        }
    }
}
