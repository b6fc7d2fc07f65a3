package io.lockstep.node.rpc;

import com.google.protobuf.Message;
import io.lockstep.api.ReadPath;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.auth.Login;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.caller.ConsistencyHeaders;
import io.lockstep.node.rpc.metrics.CallPhaseTimer;
import io.lockstep.node.rpc.response.OffHeapResponse;
import io.lockstep.node.rpc.response.ResponseMemory;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.proto.metadata.ResponseMetadata;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a service sees of one call: who sent it, how long it may take, and whether the client still waits. Cancellation
 * is synchronized, because the connection's event loop cancels while the service works on any thread.
 */
public final class RpcCall {
    /** A timeout that never expires, and yet can't overflow a comparison of {@code nanoTime} values. */
    private static final long STREAM_NANOS = Long.MAX_VALUE / 2;

    private final long beginNanos = System.nanoTime();
    private final CallPhaseTimer phases = new CallPhaseTimer(beginNanos);
    private final long latestNanos;

    /** The deadline may be extended, but only before the call is passed to the thread that checks it. */
    private long deadlineNanos;

    /** When the request was whole. Set before the call is passed to its service. */
    private long arrivedNanos = beginNanos;

    private final Caller caller;
    private final Support support;

    /** This field and the next are set before the call is passed to its service. */
    private AccessRule rule = AccessRule.ROOT;

    private @Nullable Message request;

    /** How the read was served. Written before the response completes. */
    private @Nullable ReadPath path;

    private long ageMillis;

    /** This field and the next describe a write. They are written before the response completes. */
    private @Nullable String ackMissing;

    private @Nullable String numbered;

    /** Null until the user is known. Threads may race for it, because it is immutable and can be looked up again. */
    private @Nullable ClientId clientId;

    /** Null unless the call keeps its log-in. Shared with the sub-calls, which any thread may check. */
    private @Nullable AtomicReference<@Nullable Login> keptLogin;

    private boolean cancelled;
    private @Nullable CompletableFuture<?> pending;

    private volatile boolean wrongPassword;

    /**
     * What the port provides for a call.
     *
     * @param userLookup finds the user if no permission check has done so yet
     * @param memory null if the call's responses do not go to a client
     * @param offHeap null if the response must be a message on the heap
     */
    public record Support(
            Function<RpcCall, Optional<String>> userLookup,
            ResponseMemory.@Nullable Reservation memory,
            @Nullable OffHeapResponse offHeap) {
        public static final Support NONE = new Support(call -> Optional.empty(), null, null);
    }

    /**
     * @param clientNanos the time until the client's deadline. A tenth of it is reserved for the response, so that the
     *     client gets this node's error and not its own timeout
     * @param limitNanos this node's time limit for the call
     */
    public RpcCall(Caller caller, Support support, long clientNanos, long limitNanos) {
        this.caller = caller;
        this.support = support;
        long usableNanos = Math.min(clientNanos - clientNanos / 10, STREAM_NANOS);
        this.latestNanos = beginNanos + usableNanos;
        this.deadlineNanos = beginNanos + Math.min(usableNanos, limitNanos);
    }

    /** Starts a call of the node itself. */
    public static RpcCall begin(long clientNanos, long limitNanos) {
        return new RpcCall(Caller.LOCAL, Support.NONE, clientNanos, limitNanos);
    }

    /** Starts a call of the node itself that has no deadline. */
    public static RpcCall beginStream() {
        return begin(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    public Caller caller() {
        return caller;
    }

    public ConsistencyHeaders consistency() {
        return caller.consistency();
    }

    /** Returns the caller's address, or null if the call comes from this process. */
    public @Nullable SocketAddress client() {
        return caller.address();
    }

    public Credentials credentials() {
        return caller.credentials();
    }

    /**
     * Makes this call and its later sub-calls verify the token only once, so that a long call outlasts its token. Must be
     * called before another thread sees the call.
     */
    public void keepLogin() {
        if (keptLogin == null) {
            keptLogin = new AtomicReference<>();
        }
    }

    /** Returns where the verified log-in is kept, or null if each check must verify the token. */
    public @Nullable AtomicReference<@Nullable Login> keptLogin() {
        return keptLogin;
    }

    public void setVerifiedUser(String user) {
        clientId = new ClientId(user, ClientId.at(client()).connection());
    }

    /** Returns whose share of a budget this call uses.  */
    public ClientId clientId() {
        if (clientId == null && !credentials().equals(Credentials.NONE)) {
            // An empty name is not kept, because a stream may outlast the time without auth.
            support.userLookup().apply(this).filter(user -> !user.isEmpty()).ifPresent(this::setVerifiedUser);
        }
        ClientId known = clientId;
        return known == null ? ClientId.at(client()) : known;
    }

    public CallPhaseTimer phases() {
        return phases;
    }

    /** Sets the request and its access rule. Must be called before the service sees the call. */
    public void setRequest(AccessRule needed, @Nullable Message asked) {
        rule = needed;
        request = asked;
    }

    /** Starts a sub-call with the same caller and its own time limit. Cancelling this call does not cancel it. */
    public RpcCall subCall(long limitNanos) {
        RpcCall work = new RpcCall(
                caller, new Support(support.userLookup(), support.memory(), null), Long.MAX_VALUE, limitNanos);
        work.keptLogin = keptLogin;
        work.clientId = clientId;
        work.rule = rule;
        work.request = request;
        return work;
    }

    /** Returns a call of the same caller that needs no permission, and keeps neither this call's request nor its memory. */
    public RpcCall detached() {
        RpcCall work =
                new RpcCall(caller, new Support(support.userLookup(), null, null), Long.MAX_VALUE, Long.MAX_VALUE);
        work.keptLogin = keptLogin;
        work.clientId = clientId;
        work.rule = AccessRule.OPEN;
        return work;
    }

    public AccessRule rule() {
        return rule;
    }

    /** Returns the request; null for a stream that has not received one yet. */
    public @Nullable Message request() {
        return request;
    }

    /** Notes how a read was served, before its response is complete. */
    public void served(ReadPath by, long provenAgeMillis) {
        path = by;
        ageMillis = provenAgeMillis;
    }

    /** Notes which members or sites have not confirmed the write, before its response is complete. */
    public void acknowledgedWithout(List<Long> missing) {
        ackMissing = missing.isEmpty()
                ? "none"
                : missing.stream().map(Long::toHexString).collect(Collectors.joining(","));
    }

    /** Notes that the write was deduplicated by its {@link Caller#requestId}, before its response is complete. */
    public void numbered(boolean repeated) {
        numbered = repeated ? "repeated" : "executed";
    }

    /** Returns the trailers or HTTP headers for clients that can't read Lockstep's fields of the response. */
    public Map<String, String> responseMetadata() {
        if (ackMissing == null && numbered == null) {
            return readMetadata();
        }
        Map<String, String> metadata = new HashMap<>();
        if (ackMissing != null) {
            metadata.put(ResponseMetadata.ACK_MISSING, ackMissing);
        }
        if (numbered != null) {
            metadata.put(ResponseMetadata.NUMBERED, numbered);
        }
        return metadata;
    }

    /** A linearizable read has no such metadata, unless the client has set consistency options in its own. */
    private Map<String, String> readMetadata() {
        ReadPath by = path;
        if (by == null
                || (by == ReadPath.READ_PATH_LINEARIZABLE && !consistency().given())) {
            return Map.of();
        }
        return ageMillis == StalenessProvider.UNPROVEN
                ? Map.of(ResponseMetadata.SERVED, nameOf(by))
                : Map.of(ResponseMetadata.SERVED, nameOf(by), ResponseMetadata.STALENESS, Long.toString(ageMillis));
    }

    /** Returns the spelling that metadata and metrics use: linearizable, stale, bounded or min_revision. */
    public static String nameOf(ReadPath path) {
        return path.name().substring("READ_PATH_".length()).toLowerCase(Locale.ROOT);
    }

    /** The call's deadline, on the clock of {@link System#nanoTime}. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    public long elapsedNanos() {
        return System.nanoTime() - beginNanos;
    }

    /** Returns how long the call may wait in a queue: at most {@code allowed}, and at most half of the call's time. */
    public long maxQueueWaitNanos(Duration allowed) {
        return Math.min(allowed.toNanos(), (deadlineNanos - arrivedNanos) / 2);
    }

    /** Returns by how much the deadline could be postponed within the client's, if the whole call may take this long. */
    public long maxExtensionNanos(Duration allowed) {
        return Math.max(0, Math.min(latestNanos - arrivedNanos, allowed.toNanos()) - (deadlineNanos - arrivedNanos));
    }

    /** Starts this node's time limit, now that the request is whole. Returns false if the client's time is already up. */
    public boolean onArrival(long limitNanos) {
        arrivedNanos = System.nanoTime();
        deadlineNanos = arrivedNanos + Math.min(latestNanos - arrivedNanos, limitNanos);
        return latestNanos - arrivedNanos > 0;
    }

    /** Sets the deadline to {@code allowed} from now, or to the client's deadline if that is earlier. */
    public void extend(Duration allowed) {
        long now = System.nanoTime();
        deadlineNanos = now + Math.min(latestNanos - now, allowed.toNanos());
    }

    /** Returns null if the response must be a message on the heap. */
    public @Nullable OffHeapResponse offHeap() {
        return support.offHeap();
    }

    /** Returns the memory for the call's responses, or null if they do not go to a client. */
    public ResponseMemory.@Nullable Reservation reservation() {
        return support.memory();
    }

    /** Returns false if the call must {@link #awaitMemory} for this response. */
    public boolean tryReserve(long bytes) {
        ResponseMemory.Reservation memory = support.memory();
        return memory == null || memory.tryReserve(this::clientId, bytes);
    }

    /** Releases the memory that the call holds, and waits for this much. May fail with TOO_MANY_REQUESTS. */
    public CompletableFuture<Void> awaitMemory(long bytes) {
        return Objects.requireNonNull(support.memory()).await(clientId(), bytes, this::awaitPermit);
    }

    /**
     * Waits for a permit until the call is cancelled. Only the client's deadline and the budget limit the wait, so it
     * does not count towards this node's time limit.
     */
    public CompletableFuture<Budget.Permit> awaitPermit(Budget budget, long weight) {
        Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
        CompletableFuture<Budget.Permit> granted = budget.acquire(clientId(), weight, latestNanos);
        if (granted.isDone()) {
            return granted;
        }
        propagateCancellationTo(granted);
        return granted.whenComplete((permit, failure) -> extend(left));
    }

    /** Whether the call's deadline has passed. */
    public boolean isExpired() {
        return System.nanoTime() - deadlineNanos >= 0;
    }

    public synchronized boolean isCancelled() {
        return cancelled;
    }

    /** Cancels the call and its pending work, because the client no longer waits. */
    public void cancel() {
        CompletableFuture<?> waitedFor;
        synchronized (this) {
            cancelled = true;
            waitedFor = pending;
        }
        if (waitedFor != null) {
            waitedFor.cancel(false);
        }
    }

    /** Makes a cancellation of the call cancel this work too. Replaces the work that was registered before. */
    public void propagateCancellationTo(CompletableFuture<?> work) {
        boolean gone;
        synchronized (this) {
            pending = work;
            gone = cancelled;
        }
        if (gone) {
            work.cancel(false);
        }
    }

    /** Releases the finished work, whose result would otherwise stay on the heap until the client has read its copy. */
    public synchronized void forgetWork() {
        pending = null;
    }

    /** Notes for the security log that this log-in's name or password was checked and did not match. */
    public void markWrongPassword() {
        wrongPassword = true;
    }

    public boolean hasWrongPassword() {
        return wrongPassword;
    }
}
