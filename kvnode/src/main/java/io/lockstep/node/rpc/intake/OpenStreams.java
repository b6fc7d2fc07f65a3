package io.lockstep.node.rpc.intake;

import io.lockstep.api.AlarmType;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.NodeStatus;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.proto.site.SiteRecord;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ends streams that would otherwise wait forever, or that must not continue: all streams when the node closes; those whose client asked for
 * a leader ({@code hasleader}) when the node is partitioned from its cluster; those whose client reads no more answers; and those that
 * report keys on a member whose state is known to be corrupt, or when another site takes over from this one, since they would stay silent
 * from then on. Any thread may open and close streams, one thread ticks.
 */
public final class OpenStreams {
    private static final int MAX_UNREAD_BYTES = 256 << 10;
    private static final int MIN_UNREAD_BYTES = 4 << 10;
    private static final int UNREAD_BYTES_OF_ALL = 32 << 20;

    /**
     * etcd's client opens a stream for keep-alives long before it needs it. So a silent stream is ended only when there are almost too
     * many.
     */
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeStatus status;
    private final long memberId;
    private final int maxStreams;
    private final long leaderlessNanos;
    private final long unreadNanos;
    private final AtomicInteger count = new AtomicInteger();
    private final Set<StreamCall<?>> streams = ConcurrentHashMap.newKeySet();

    /** When a leader was last known. Ticking thread only. */
    private long ledAtNanos = System.nanoTime();

    /** Whether another site had taken over at the last tick. Ticking thread only. */
    private boolean superseded;

    /** Written once by the thread that closes the node, read by threads that open streams: none is opened after the last one was ended. */
    private volatile boolean closed;

    public OpenStreams(NodeStatus status, long memberId, RpcLimits limits) {
        this.status = status;
        this.memberId = memberId;
        this.maxStreams = limits.streams().maxOpen();
        this.leaderlessNanos = limits.streams().leaderlessPatience().toNanos();
        this.unreadNanos = limits.streams().unreadPatience().toNanos();
    }

    /** Counts a stream. Returns false, and does not count it, if there are too many. */
    public boolean begin(StreamCall<?> stream) {
        if (count.incrementAndGet() > maxStreams) {
            count.decrementAndGet();
            return false;
        }
        streams.add(stream);
        if (closed) {
            stream.fail(new KvException.Failed(KvError.STOPPED));
        } else if (stream.tellsOfKeys() && isCorrupt()) {
            stream.fail(new KvException.Failed(KvError.CORRUPT));
        }
        return true;
    }

    /**
     * How many bytes of answers may wait in memory for the client of one more stream. Further answers wait at their source. The more
     * streams there are, the fewer bytes each gets, since many clients may read nothing.
     */
    public int bytesForAnother() {
        return Math.max(MIN_UNREAD_BYTES, Math.min(MAX_UNREAD_BYTES, UNREAD_BYTES_OF_ALL / (count.get() + 1)));
    }

    /** Must be called once for each stream that was counted. */
    public void end(StreamCall<?> stream) {
        if (streams.remove(stream)) {
            count.decrementAndGet();
        }
    }

    public int open() {
        return count.get();
    }

    /** @param nowNanos of {@link System#nanoTime} */
    public void onTick(long nowNanos) {
        if (status.leaderId() != 0) {
            ledAtNanos = nowNanos;
        } else if (nowNanos - ledAtNanos >= leaderlessNanos) {
            streams.stream()
                    .filter(StreamCall::needsLeader)
                    .forEach(stream -> stream.fail(new KvException.Failed(KvError.NO_LEADER)));
        }
        streams.stream()
                .filter(stream -> stream.isUnreadFor(nowNanos, unreadNanos))
                .forEach(stream -> stream.fail(new KvException.Failed(KvError.CLIENT_TAKES_NOTHING)));
        if (count.get() > maxStreams / 2) {
            streams.stream()
                    .filter(stream -> stream.isSilentFor(nowNanos, SILENCE_NANOS))
                    .forEach(stream -> stream.fail(new KvException.Failed(KvError.TIMEOUT)));
        }
        if (isCorrupt()) {
            endThoseOfKeys(new KvException.Failed(KvError.CORRUPT));
        }
        onSite(status.site());
    }

    /** Streams that are opened later may stay: "kv site lost" reads the history of such a site. */
    private void onSite(SiteRecord site) {
        boolean now = site.getRole() == SiteRecord.Role.SUPERSEDED;
        KvException refusal = now && !superseded ? SiteRefusal.of(site) : null;
        superseded = now;
        if (refusal != null) {
            endThoseOfKeys(refusal);
        }
    }

    private void endThoseOfKeys(KvException reason) {
        streams.stream().filter(StreamCall::tellsOfKeys).forEach(stream -> stream.fail(reason));
    }

    private boolean isCorrupt() {
        return status.alarms().stream()
                .anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == memberId);
    }

    /** Ends every stream, including those that are opened later. */
    public void close() {
        closed = true;
        streams.forEach(stream -> stream.fail(new KvException.Failed(KvError.STOPPED)));
    }
}
