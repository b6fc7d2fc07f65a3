package io.lockstep.node.rpc;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.watch.EncodedEvents;
import io.lockstep.node.serve.watch.ResponseBacklog;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a service sees of one stream. Responses go out in the order of the calls to {@link #send}; after the end of the
 * stream they are dropped. Any thread may call any method. A lock is needed because the node's threads send responses
 * while the event loop ends the connection.
 *
 * <p>A sender checks {@link #isReady} first, and otherwise waits for {@link StreamListener#onReady}, so that few
 * responses wait for a slow client. A service that sends one response per request need not check, because no more requests
 * are read while the client reads no responses.
 */
public final class StreamCall<R extends Message> {
    /** Where the responses go. Only one thread sends or closes at a time. */
    public interface Outlet<R> {
        boolean isReady();

        /** @param events shared with other streams; empty unless there is a {@link #backlog} */
        void send(R head, List<EncodedEvents> events);

        /** Ends the stream. Called once, after the last response. */
        void close(Status status);

        /** Returns the responses that wait for the client, or null if the outlet takes only whole messages. */
        default @Nullable ResponseBacklog backlog() {
            return null;
        }
    }

    /**
     * The methods whose responses contain keys. Their streams must end if this member's state is corrupt, or another site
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
    private final RpcCall opened;
    private final long limitNanos;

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
    public StreamCall(Outlet<R> outlet, String method, RpcCall opened, long limitNanos) {
        this.outlet = outlet;
        this.method = method;
        this.opened = opened;
        this.limitNanos = limitNanos;
    }

    /** Whether the connection can accept another response without queueing it for long. */
    public boolean isReady() {
        return outlet.isReady();
    }

    /**
     * Registers an action that releases the stream's resources as soon as this node ends the stream.
     * {@link StreamListener#onEnd} may come much later, once the client has read all responses. The action must tolerate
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

    public void send(R response) {
        checkPermission();
        send(response, List.of());
    }

    /** Sends responses with events that other streams share. The stream must have a {@link #backlog}. */
    public synchronized void send(R head, List<EncodedEvents> events) {
        if (!over) {
            outlet.send(head, events);
        }
    }

    /** Returns the responses that wait for the client, or null if the transport takes only whole messages. */
    public @Nullable ResponseBacklog backlog() {
        return outlet.backlog();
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

    /** Ends the stream with the given status.  */
    public void close(Status status) {
        Runnable release;
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;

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
}
