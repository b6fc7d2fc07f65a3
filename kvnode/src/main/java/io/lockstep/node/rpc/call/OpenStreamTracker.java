package io.lockstep.node.rpc.call;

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
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.auth.PermissionMonitor;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.members.NodeStatus;
import io.lockstep.node.site.SiteCoordinator;
import io.lockstep.proto.site.SiteRecord;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the open streams, and ends those that must not continue:
 *
 * <ul>
 *   <li>all streams, when the node closes;
 *   <li>streams that require a leader ({@code hasleader}), when this node has had none for a while;
 *   <li>streams and waiting calls whose caller has lost its permission ({@link PermissionMonitor});
 *   <li>streams that report keys, when this member is corrupt or less protected than its source, or when another site has
 *       taken over.
 * </ul>
 *
 * <p>Any thread may open and close streams; one thread ticks.
 */
public final class OpenStreamTracker {
    private static final int MAX_UNREAD_BYTES = 256 << 10;
    private static final int MIN_UNREAD_BYTES = 4 << 10;
    private static final int UNREAD_BYTES_OF_ALL = MemoryPlan.ofThisProcess().reduced(32 << 20);
    private static final int REQUEST_BYTES_OF_ALL = MemoryPlan.ofThisProcess().reduced(32 << 20);

    private final NodeStatus status;
    private final SiteCoordinator sites;
    private final PermissionMonitor permissionMonitor;
    private final long memberId;
    private final int maxStreams;
    private final long leaderlessNanos;

    private final AdmissionControl admission;
    private final Budget budget;
    private final Budget requestMemory;

    private final Set<StreamCall<?>> streams = ConcurrentHashMap.newKeySet();

    /** When a leader was last known. Ticking thread only. */
    private long ledAtNanos = System.nanoTime();

    /** When a leader was last heard, which is all that keep-alives need. Ticking thread only. */
    private long heardAtNanos = ledAtNanos;

    /** Whether another site had taken over at the last tick. Ticking thread only. */
    private boolean superseded;

    /** Written by the ticking thread, read by the threads that admit calls. */
    private volatile boolean isElectionOverdue;
    /** Written once by the thread that closes the node, read by the threads that open streams. */
    private volatile boolean closed;

    OpenStreamTracker(NodeServices node, RpcLimits limits) {
        this.status = node.status();
        this.sites = node.sites();
        this.permissionMonitor = node.permissionMonitor();
        this.admission = node.admission();
        this.memberId = node.memberId();

        this.maxStreams = limits.streams().maxOpen();
        this.budget = node.admission().newBudget("streams", BudgetLimits.withoutQueue(maxStreams));
        this.requestMemory =
                node.admission().newBudget("stream_requests", BudgetLimits.withoutQueue(REQUEST_BYTES_OF_ALL));
        this.leaderlessNanos = limits.streams().leaderlessTimeout().toNanos();
    }

    /** Counts a stream, and returns what must run once at its end. Throws "too many requests" if its client may open no more. */
    Runnable begin(StreamCall<?> stream) {

        ClientId client = stream.opened().clientId();
        Budget.Permit permit = budget.tryAcquire(client, 1);
        if (permit == null) {
            throw budget.refuse(client);
        }
        streams.add(stream);
        if (closed) {
            stream.fail(new KvException.Failed(KvError.STOPPED));
        } else if (stream.reportsKeys()) {
            keyRefusal().ifPresent(stream::fail);
        }
        return () -> {
            streams.remove(stream);
            permit.release();
        };
    }

    /**
     * Returns how many bytes of responses a new stream may buffer for its client. The more streams there are, the fewer
     * bytes each gets, since many clients may read nothing.
     */
    public int bytesForAnother() {
        return Math.max(MIN_UNREAD_BYTES, Math.min(MAX_UNREAD_BYTES, UNREAD_BYTES_OF_ALL / (open() + 1)));
    }

    /** Returns the budget for the bytes that streams have received, and their services have not read yet. */
    public Budget requestMemory() {
        return requestMemory;
    }

    /** Whether this member has had no leader for so long that the streams which require one have ended. */
    public boolean isElectionOverdue() {
        return isElectionOverdue;
    }

    public int open() {
        return streams.size();
    }

    /** Whether more than half of the allowed streams are open. */
    boolean isCrowded() {
        return open() > maxStreams / 2;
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
                    .filter(stream -> stream.opened().caller().needsLeader())
                    .filter(stream -> !stream.renewsLeases() || nowNanos - heardAtNanos >= leaderlessNanos)
                    .forEach(stream -> drop(stream, DropReason.NO_LEADER, new KvException.Failed(KvError.NO_LEADER)));
        }

        keyRefusal().ifPresent(this::endKeyStreams);
        onSite(status.site());
        permissionMonitor.onTick();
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

    private Optional<KvException> keyRefusal() {
        boolean isCorrupt = status.raisedAlarms().stream()
                .anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == memberId);
        return isCorrupt ? Optional.of(new KvException.Failed(KvError.CORRUPT)) : sites.keyRefusal(status.site());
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
