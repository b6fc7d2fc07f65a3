package io.lockstep.node.rpc.intake;

import io.lockstep.api.AlarmType;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.NodeStatus;
import io.lockstep.node.rpc.PermissionMonitor;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.StreamBuffers;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.proto.site.SiteRecord;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Counts the open streams, and ends those that must not continue:
 *
 * <ul>
 *   <li>all streams, when the node closes;
 *   <li>streams that require a leader ({@code hasleader}), when this node has had none for a while;
 *   <li>streams whose client has stopped reading;
 *   <li>streams and waiting calls whose caller has lost its permission ({@link PermissionMonitor});
 *   <li>streams that report keys, when this member's state is corrupt or another site has taken over.
 * </ul>
 *
 * <p>Any thread may open and close streams; one thread ticks.
 */
public final class OpenStreamTracker {
    private static final int MAX_UNREAD_BYTES = 256 << 10;
    private static final int MIN_UNREAD_BYTES = 4 << 10;
    private static final int UNREAD_BYTES_OF_ALL = MemoryPlan.ofThisProcess().reduced(32 << 20);
    private static final int REQUEST_BYTES_OF_ALL = MemoryPlan.ofThisProcess().reduced(32 << 20);

    /**
     * How long a stream may stay without a first request. etcd's client opens its keep-alive stream long before it
     * needs it, so this applies only while more than half of the allowed streams are open.
     */
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A check visits every stream, so it runs only this often within the timeout for unread answers. */
    private static final int CHECKS_PER_TIMEOUT = 20;

    private final NodeStatus status;
    private final PermissionMonitor permissionMonitor;
    private final long memberId;
    private final int maxStreams;
    private final long leaderlessNanos;
    private final long unreadNanos;
    private final AdmissionControl admission;
    private final Budget budget;
    private final Budget requestMemory;
    private final Function<RpcCall, Optional<String>> userLookup;
    private final StreamBuffers buffers = new StreamBuffers();
    private final Map<StreamCall<?>, Budget.Permit> permits = new ConcurrentHashMap<>();
    private final Set<StreamCall<?>> streams = permits.keySet();

    /** When a leader was last known. Ticking thread only. */
    private long ledAtNanos = System.nanoTime();

    /** When a leader was last heard, which is all that keep-alives need. Ticking thread only. */
    private long heardAtNanos = ledAtNanos;

    /** When all streams were last checked for their timeouts. Ticking thread only. */
    private long checkedAtNanos = ledAtNanos;

    /** Whether another site had taken over at the last tick. Ticking thread only. */
    private boolean superseded;

    /** Written by the ticking thread, read by the threads that admit calls. */
    private volatile boolean isElectionOverdue;
    /** Written once by the thread that closes the node, read by the threads that open streams. */
    private volatile boolean closed;

    /** @param userLookup finds the user whose share a stream takes */
    public OpenStreamTracker(NodeServices node, RpcLimits limits, Function<RpcCall, Optional<String>> userLookup) {
        this.status = node.status();
        this.permissionMonitor = node.permissionMonitor();
        this.admission = node.admission();
        this.memberId = node.memberId();
        this.userLookup = userLookup;
        this.maxStreams = limits.streams().maxOpen();
        this.budget = node.admission().newBudget("streams", BudgetLimits.withoutQueue(maxStreams));
        this.requestMemory =
                node.admission().newBudget("stream_requests", BudgetLimits.withoutQueue(REQUEST_BYTES_OF_ALL));
        this.leaderlessNanos = limits.streams().leaderlessTimeout().toNanos();
        this.unreadNanos = limits.streams().unreadTimeout().toNanos();
    }

    /** Counts a stream. Returns false, and does not count it, if its client may open no more. */
    public boolean begin(StreamCall<?> stream) {
        stream.opened().setUserLookup(userLookup);
        ClientId client = stream.opened().clientId();
        Budget.Permit permit = budget.tryAcquire(client, 1);
        if (permit == null) {
            budget.refuse(client);
            return false;
        }
        permits.put(stream, permit);
        if (closed) {
            stream.fail(new KvException.Failed(KvError.STOPPED));
        } else if (stream.reportsKeys() && isCorrupt()) {
            stream.fail(new KvException.Failed(KvError.CORRUPT));
        }
        return true;
    }

    /**
     * Returns how many bytes of answers a new stream may buffer for its client. The more streams there are, the fewer
     * bytes each gets, since many clients may read nothing.
     */
    public int bytesForAnother() {
        return Math.max(MIN_UNREAD_BYTES, Math.min(MAX_UNREAD_BYTES, UNREAD_BYTES_OF_ALL / (open() + 1)));
    }

    /** Returns the budget for the bytes that streams have received, and their services have not read yet. */
    public Budget requestMemory() {
        return requestMemory;
    }

    public StreamBuffers buffers() {
        return buffers;
    }

    /** Must be called once for each stream that was counted. */
    public void end(StreamCall<?> stream) {
        Budget.Permit permit = permits.remove(stream);
        if (permit != null) {
            permit.release();
        }
    }

    /** Whether this member has had no leader for so long that the streams which require one have ended. */
    public boolean isElectionOverdue() {
        return isElectionOverdue;
    }

    public int open() {
        return permits.size();
    }

    /** @param nowNanos on the clock of {@link System#nanoTime} */
    public void onTick(long nowNanos) {
        if (status.hearsLeader()) {
            heardAtNanos = nowNanos;
        }
        if (status.leaderId() != 0) {
            ledAtNanos = nowNanos;
        }
        isElectionOverdue = nowNanos - ledAtNanos >= leaderlessNanos;
        if (isElectionOverdue) {
            streams.stream()
                    .filter(StreamCall::needsLeader)
                    .filter(stream -> !stream.renewsLeases() || nowNanos - heardAtNanos >= leaderlessNanos)
                    .forEach(stream -> drop(stream, DropReason.NO_LEADER, new KvException.Failed(KvError.NO_LEADER)));
        }
        if (nowNanos - checkedAtNanos >= unreadNanos / CHECKS_PER_TIMEOUT) {
            checkedAtNanos = nowNanos;
            endAbandoned(nowNanos);
        }
        if (isCorrupt()) {
            endKeyStreams(new KvException.Failed(KvError.CORRUPT));
        }
        onSite(status.site());
        permissionMonitor.onTick();
    }

    private void endAbandoned(long nowNanos) {
        boolean crowded = open() > maxStreams / 2;
        for (StreamCall<?> stream : streams) {
            if (stream.isUnreadFor(nowNanos, unreadNanos)) {
                drop(stream, DropReason.UNREAD_STREAM, new KvException.Failed(KvError.CLIENT_TAKES_NOTHING));
            } else if (crowded && stream.isSilentFor(nowNanos, SILENCE_NANOS)) {
                drop(stream, DropReason.UNUSED_STREAM, new KvException.Failed(KvError.TIMEOUT));
            }
        }
    }

    private void drop(StreamCall<?> stream, DropReason reason, KvException error) {
        if (!stream.isOver()) {
            admission.reportDrop(reason, stream.opened().client());
            stream.fail(error);
        }
    }

    /**
     * Ends the open streams that return keys when another site takes over. Streams that open later are allowed, because
     * {@code kv site lost} must read the history of the replaced site.
     */
    private void onSite(SiteRecord site) {
        boolean now = site.getRole() == SiteRecord.Role.SUPERSEDED;
        KvException refusal = now && !superseded ? SiteRefusal.of(site) : null;
        superseded = now;
        if (refusal != null) {
            endKeyStreams(refusal);
        }
    }

    private void endKeyStreams(KvException reason) {
        streams.stream()
                .filter(StreamCall::reportsKeys)
                .forEach(stream -> drop(stream, DropReason.UNTRUSTED_KEYS, reason));
    }

    private boolean isCorrupt() {
        return status.raisedAlarms().stream()
                .anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == memberId);
    }

    /** Ends the streams that would never finish, and those that are opened later. */
    public void beginClosing() {
        closed = true;
        streams.stream()
                .filter(stream -> !stream.isFinite())
                .forEach(stream -> stream.fail(new KvException.Failed(KvError.STOPPED)));
    }

    /** Ends every stream, including those that are opened later. */
    public void close() {
        closed = true;
        streams.forEach(stream -> stream.fail(new KvException.Failed(KvError.STOPPED)));
    }
}
