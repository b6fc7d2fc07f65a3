package io.lockstep.node.rpc;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.watch.EncodedEvents;
import io.lockstep.node.serve.watch.ResponseBacklog;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The server's end of one stream. Answers go out in the order of the calls to {@link #send}; after the end of the
 * stream they are dropped. Any thread may call any method. A lock is needed because the node's threads send answers
 * while the event loop ends the connection.
 *
 * <p>A sender checks {@link #isReady} first, and otherwise waits for {@link StreamListener#onReady}, so that few
 * answers wait for a slow client. A service that sends one answer per request need not check, because no more requests
 * are read while the client reads no answers.
 */
public final class StreamCall<R extends Message> {
    /** The transport of a stream. Only one thread sends or closes at a time. */
    public interface Outlet<R> {
        boolean isReady();

        void send(R answer);

        /** Ends the stream. Called once, after the last answer. */
        void close(Status status);
    }

    /**
     * The methods whose answers contain keys. Their streams must end if this member's state is corrupt, or another site
     * has taken over.
     */
    private static final Set<String> REPORT_KEYS = Set.of(
            KVGrpc.getRangeStreamMethod().getFullMethodName(),
            WatchGrpc.getWatchMethod().getFullMethodName(),
            ElectionGrpc.getObserveMethod().getFullMethodName());

    private static final Set<String> FINITE = Set.of(
            KVGrpc.getRangeStreamMethod().getFullMethodName(),
            MaintenanceGrpc.getSnapshotMethod().getFullMethodName());

    private final Outlet<R> outlet;
    private final String method;
    private final RpcMetrics.ForMethod metrics;
    private final RpcCall opened;
    private final boolean needsLeader;
    private final long limitNanos;
    /** Whether any request has arrived. Written by the transport, read by the ticking thread. */
    private volatile boolean asked;

    private final long openedNanos = System.nanoTime();

    /**
     * When the connection was last ready for answers. Written by callers of {@link #isReady}, read by the ticking
     * thread.
     */
    private volatile long takenNanos = System.nanoTime();

    /** Set by the event loop before the service sees the stream, read by any thread that reports an error. */
    private volatile Consumer<Status> errorObserver = status -> {};

    /** Set by the thread that admits the request, read by the threads that send and by the ticking thread. */
    private volatile Runnable permissionCheck = () -> {};

    private @Nullable Runnable whenOver;
    private boolean over;

    /**
     * @param opened the caller and the options from the stream's metadata
     * @param limitNanos this node's time limit for each request of the stream
     */
    public StreamCall(
            Outlet<R> outlet,
            StreamRpc<?, ?> rpc,
            RpcMetrics.ForMethod metrics,
            RpcCall opened,
            boolean needsLeader,
            long limitNanos) {
        this.outlet = outlet;
        this.method = rpc.method().getFullMethodName();
        this.metrics = metrics;
        this.opened = opened;
        this.needsLeader = needsLeader;
        this.limitNanos = limitNanos;
    }

    /** Whether the connection can accept another answer without queueing it for long. */
    public boolean isReady() {
        boolean ready = outlet.isReady();
        if (ready) {
            takenNanos = System.nanoTime();
        }
        return ready;
    }

    /**
     * Registers an action that releases the stream's resources as soon as this node ends the stream.
     * {@link StreamListener#onEnd} may come much later, once the client has read all answers. The action must tolerate
     * running twice, and concurrently with {@code onEnd}.
     */
    public void whenOver(Runnable release) {
        synchronized (this) {
            if (!over) {
                whenOver = release;
                return;
            }
        }
        release.run();
    }

    /** Whether answers are waiting, and the client has read none for the given time. */
    public boolean isUnreadFor(long nowNanos, long timeoutNanos) {
        return !isReady() && nowNanos - takenNanos >= timeoutNanos;
    }

    /** Records that a request has arrived. */
    public void asked() {
        asked = true;
    }

    public void count(Message request) {
        metrics.received(request);
    }

    /** Whether the stream has been open for the given time without any request. */
    public boolean isSilentFor(long nowNanos, long timeoutNanos) {
        return !asked && nowNanos - openedNanos >= timeoutNanos;
    }

    /** Whether the stream ends by itself, as a list or a backup does. */
    public boolean isFinite() {
        return FINITE.contains(method);
    }

    public boolean reportsKeys() {
        return REPORT_KEYS.contains(method);
    }

    /**
     * Sets the check that the caller must pass from now on. It runs before each response, and so after the response was
     * read. The caller therefore gets nothing that was written after it lost its permission.
     *
     * @param check throws {@link KvException.Rejected} to end the stream
     */
    public void setPermissionCheck(Runnable check) {
        permissionCheck = check;
        checkPermission();
    }

    /** Ends the stream if its caller fails the check. */
    public void checkPermission() {
        try {
            permissionCheck.run();
        } catch (KvException.Rejected denied) {
            fail(denied);
        }
    }

    public void send(R answer) {
        checkPermission();
        synchronized (this) {
            if (!over) {
                metrics.sent(answer.getSerializedSize());
                outlet.send(answer);
            }
        }
    }

    /** Sends answers with events that other streams share. The stream must have a {@link #backlog}. */
    public synchronized void send(R head, List<EncodedEvents> events) {
        if (!over) {
            ResponseRun run = ResponseRun.of(head, events);
            metrics.sent(run.maxBytes(0));
            ((QueuedOutlet<R>) outlet).add(run);
        }
    }

    /** Returns the answers that wait for the client, or null if the transport takes only whole messages. */
    public @Nullable ResponseBacklog backlog() {
        return outlet instanceof QueuedOutlet<R> queue ? queue : null;
    }

    /** Sets who is notified of the error that ends the stream, and of those of single requests. */
    public void observeErrors(Consumer<Status> observer) {
        errorObserver = observer;
    }

    /** Records the error of one request, after which the stream continues. */
    public void reportError(Status status) {
        errorObserver.accept(status);
    }

    /** Ends the stream successfully. */
    public void end() {
        close(Status.OK);
    }

    /** Ends the stream with the status for this failure. */
    public void fail(Throwable failure) {
        close(ErrorMapping.toStatus(failure, method));
    }

    /** Ends the stream with the given status. Transports use this for protocol errors. */
    public void close(Status status) {
        Runnable release;
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;
            metrics.ended(status);
            outlet.close(status);
            release = whenOver;
            whenOver = null;
        }
        if (release != null) {
            release.run();
        }
        if (!status.isOk()) {
            reportError(status);
        }
    }

    /** Records that the connection has closed the stream. The transport calls this. */
    public synchronized void onTransportClosed() {
        if (!over) {
            over = true;
            metrics.ended(ErrorMapping.of(KvError.CANCELLED));
        }
    }

    public synchronized boolean isOver() {
        return over;
    }

    /** Returns the caller and the options from the stream's metadata, as a call without a deadline. */
    public RpcCall opened() {
        return opened;
    }

    /** Starts a call for one request of the stream, with this node's time limit. */
    public RpcCall beginRequest() {
        return opened.subCall(limitNanos);
    }

    /** Whether this is the method of keep-alives, which a stalled member still forwards to the leader. */
    public static boolean renewsLeases(String fullMethodName) {
        return fullMethodName.equals(LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName());
    }

    public boolean renewsLeases() {
        return renewsLeases(method);
    }

    public boolean needsLeader() {
        return needsLeader;
    }
}
