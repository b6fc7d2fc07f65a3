package io.lockstep.node.rpc;

import com.google.protobuf.Message;
import io.lockstep.api.ReadPath;
import io.lockstep.node.error.KvError;
import io.lockstep.node.mvcc.LongAnswer;
import io.lockstep.node.rpc.auth.Credentials;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client while it is being served: who sent it, how long it may take, and whether the client still waits. Synchronized: the
 * event loop of the connection cancels the call while the service works on it on any thread.
 */
public final class RpcCall {
    /** Forever, for a clock that wraps around. */
    private static final long STREAM_NANOS = Long.MAX_VALUE / 2;

    private final long beginNanos = System.nanoTime();
    private final long latestNanos;

    /** Extended only before the call is passed to the thread that uses the time. */
    private long deadlineNanos;

    /** Written before the service sees the call. */
    private CallDial dial = CallDial.NONE;

    /** Written before the service sees the call. */
    private Credentials credentials = Credentials.NONE;

    /** What the caller needs. Written before the service sees the call. */
    private AccessRule rule = AccessRule.ROOT;

    private @Nullable Message request;

    /** How a learner refuses this client. Written before the service sees the call. */
    private KvError learnerRefusal = KvError.LEARNER_NOT_SUPPORTED;

    /** How a read was served. Written before the answer is complete. */
    private @Nullable ReadPath path;

    private long ageMillis;
    private boolean cancelled;
    private @Nullable CompletableFuture<?> pending;

    /** Written before the service sees the call. */
    private boolean takesPieces;

    /** Written instead of an answer, before the service completes the call. */
    private @Nullable LongAnswer longAnswer;

    private RpcCall(long clientNanos, long limitNanos) {
        this.latestNanos = beginNanos + clientNanos;
        this.deadlineNanos = beginNanos + Math.min(clientNanos, limitNanos);
    }

    /**
     * A call that starts now.
     *
     * @param clientNanos until the client's own deadline. A tenth of that is reserved for the way back, so that the client gets this
     *     node's error and not its own timeout
     * @param limitNanos the most that this node allows
     */
    public static RpcCall begin(long clientNanos, long limitNanos) {
        return new RpcCall(Math.min(clientNanos - clientNanos / 10, STREAM_NANOS), limitNanos);
    }

    /** A stream that starts now. Its client decides when it ends. */
    public static RpcCall beginStream() {
        return new RpcCall(STREAM_NANOS, STREAM_NANOS);
    }

    /** Sets what the client chose outside of the request. Before the service sees the call. */
    public void turn(CallDial given) {
        dial = given;
    }

    public CallDial dial() {
        return dial;
    }

    public void refusedByLearnersWith(KvError error) {
        learnerRefusal = error;
    }

    public KvError learnerRefusal() {
        return learnerRefusal;
    }

    /** Sets who claims to call. Before the service sees the call. */
    public void comesWith(Credentials given) {
        credentials = given;
    }

    public Credentials credentials() {
        return credentials;
    }

    /** Sets the request, and what its caller needs. Before the service sees the call. */
    public void asks(AccessRule needed, @Nullable Message asked) {
        rule = needed;
        request = asked;
    }

    /** A part of this call that starts now, with a time limit of its own. It is not cancelled with the call. */
    public RpcCall another(long limitNanos) {
        RpcCall work = begin(Long.MAX_VALUE, limitNanos);
        work.dial = dial;
        work.credentials = credentials;
        work.rule = rule;
        work.request = request;
        return work;
    }

    public AccessRule rule() {
        return rule;
    }

    /** Null if there is no request yet. */
    public @Nullable Message request() {
        return request;
    }

    /** Notes how a read was served, before its answer is complete. */
    public void served(ReadPath by, long provenAgeMillis) {
        path = by;
        ageMillis = provenAgeMillis;
    }

    /**
     * Names and values for trailers or headers that tell any client how its read was served. Empty for a linearizable read, unless the
     * client has chosen its consistency.
     */
    public Map<String, String> aside() {
        ReadPath by = path;
        if (by == null || (by == ReadPath.READ_PATH_LINEARIZABLE && !dial.given())) {
            return Map.of();
        }
        return ageMillis == Staleness.UNPROVEN
                ? Map.of("lockstep-served", nameOf(by))
                : Map.of("lockstep-served", nameOf(by), "lockstep-staleness-millis", Long.toString(ageMillis));
    }

    /** Returns the spelling that metadata and metrics use: linearizable, stale, bounded or min_revision. */
    public static String nameOf(ReadPath path) {
        return path.name().substring("READ_PATH_".length()).toLowerCase(Locale.ROOT);
    }

    /** On the clock of {@link System#nanoTime}. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    long elapsedNanos() {
        return System.nanoTime() - beginNanos;
    }

    /** How long the call may wait in a queue that allows this much: half of its time must remain for the work. */
    public long patienceNanos(Duration allowed) {
        return Math.min(allowed.toNanos(), (deadlineNanos - beginNanos) / 2);
    }

    /** Gives the call this much time from now on, but not more than its client does. */
    public void extend(Duration allowed) {
        long now = System.nanoTime();
        deadlineNanos = now + Math.min(latestNanos - now, allowed.toNanos());
    }

    /** The transport can send a {@link #longAnswer()}. Before the service sees the call. */
    public void takesPieces() {
        takesPieces = true;
    }

    public boolean canTakePieces() {
        return takesPieces;
    }

    public void answerInPieces(LongAnswer answer) {
        longAnswer = answer;
    }

    /** What to send if the service answered null. The transport closes it. */
    public @Nullable LongAnswer longAnswer() {
        return longAnswer;
    }

    /** Whether the time of the call is over. */
    public boolean isExpired() {
        return System.nanoTime() - deadlineNanos >= 0;
    }

    public synchronized boolean isCancelled() {
        return cancelled;
    }

    /** The client no longer waits. */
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

    /** Cancels this work when the call is cancelled. Only for one piece of work at a time. */
    public void follow(CompletableFuture<?> work) {
        boolean gone;
        synchronized (this) {
            pending = work;
            gone = cancelled;
        }
        if (gone) {
            work.cancel(false);
        }
    }
}
