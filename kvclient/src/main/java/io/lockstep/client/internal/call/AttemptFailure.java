package io.lockstep.client.internal.call;

import io.grpc.Status;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.UnknownOutcome;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A failed attempt and its classification. This is where a client can do the most harm: if it retries a write that has
 * already happened, it may overwrite another client's update. So a write's failure counts as definite only in these
 * cases:
 *
 * <ul>
 *   <li>The attempt was never handed to a connection, so the request cannot have been sent.
 *   <li>Servers send this error text only before they propose the write ({@link #BEFORE_PROPOSING},
 *       {@link #STANDBY_REFUSALS}, {@link DetachedSiteGuard}).
 *   <li>The code means a rejection: the request was malformed or forbidden, or it was rejected when it was applied and
 *       changed nothing.
 * </ul>
 *
 * <p>After any other {@code UNAVAILABLE}, the outcome of a write is unknown: a timeout, a leader change, a stopping
 * server, a lost connection. It is also unknown after "database space exceeded", since etcd sends that error for the
 * put that crossed the quota, which was applied. "leader changed" counts as unknown too: etcd sends it only for reads,
 * but does not promise that.
 */
public record AttemptFailure(
        Status.Code code,
        String text,
        Effect effect,
        Retry retry,
        Evidence evidence,
        @Nullable Throwable cause) {
    enum Effect {
        DEFINITE,
        UNKNOWN
    }

    enum Retry {
        NEVER,
        /** The endpoint is at fault, so another one may answer at once. */
        NEXT_ENDPOINT,
        /** The cluster or this member is not ready: wait, then ask the next endpoint. */
        AFTER_BACKOFF
    }

    /** How far an attempt got, from least to most informative. The user sees the most informative failure of a call. */
    enum Evidence {
        /** No connection was made. */
        NO_CONNECTION,
        /** A connection was made, but no response came. */
        NO_RESPONSE,
        /** The server has answered. */
        SERVER
    }

    static final String NO_LEADER = "etcdserver: no leader";
    private static final String LEARNER = "etcdserver: rpc not supported for learner";
    /** The prefix of the error text when a user's interceptor or channel has thrown. */
    static final String NOT_SENT = "could not be sent";

    /** The error text when no response has arrived by the deadline. */
    static final String NOT_IN_TIME = "no answer within the deadline";

    /** A read has timed out while its response was arriving. A smaller read may succeed. */
    static final AttemptFailure SLOW_RESPONSE = new AttemptFailure(
            Status.Code.DEADLINE_EXCEEDED,
            "the answer was still arriving at the deadline",
            Effect.DEFINITE,
            Retry.NEXT_ENDPOINT,
            Evidence.SERVER,
            null);

    static final String TOO_MANY_REQUESTS = "etcdserver: too many requests";

    /** The prefix of the error for a membership change that arrives while the previous change is unfinished. */
    private static final String VOTER_IS_CHANGING = "lockstep: voters change one at a time";

    private static final Set<String> BEFORE_PROPOSING = Set.of(
            NO_LEADER,
            TOO_MANY_REQUESTS,
            LEARNER,
            "etcdserver: re-configuration failed due to not enough started members");

    /** The prefixes of a standby's errors for writes, and for reads that the leading site must confirm. */
    private static final List<String> STANDBY_REFUSALS = List.of(
            "lockstep: this site follows another one",
            "lockstep: another site has taken over",
            "lockstep: this site may have been replaced",
            "lockstep: the site that this one follows does not answer");

    /**
     * The prefix of the error for a site switch or promotion that may succeed later. The caller decides how long to
     * retry.
     */
    public static final String SITE_NOT_READY = "lockstep: the site that takes over is not ready";

    /** Matches the debugging detail in Netty's messages: the system call's name, and the hex dump of non-TLS bytes. */
    private static final Pattern NOISE =
            Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-\\d+\\): |: [0-9a-f]{16,}$");

    /**
     * The codes with which gRPC reports lost connections. Servers use them too, but their texts start with
     * {@code etcdserver:} or {@code lockstep:}.
     */
    private static final Set<Status.Code> SENT_BY_GRPC = Set.of(
            Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.CANCELLED,
            Status.Code.INTERNAL,
            Status.Code.UNKNOWN);

    /** Returns a definite failure that the client raises itself, while no request is in flight. */
    public static AttemptFailure ofClient(Status.Code code, String why) {
        return new AttemptFailure(code, why, Effect.DEFINITE, Retry.NEVER, Evidence.SERVER, null);
    }

    /** Returns an unknown outcome for an operation of several calls, any of which may have had an effect. */
    public static AttemptFailure unknown(Status.Code code, String why) {
        return new AttemptFailure(code, why, Effect.UNKNOWN, Retry.NEVER, Evidence.SERVER, null);
    }

    /**
     * Classifies the status of a failed attempt.
     *
     * @param handedOver whether the attempt was handed to a live connection, so that it may have been sent
     */
    static AttemptFailure of(Status reported, boolean write, boolean handedOver) {
        Status status = withCodeOfLostConnection(reported);
        String text = textOf(status);
        boolean definite = !write || !handedOver || isRefusal(status, text);
        Retry retry = definite ? retryOf(status, text, handedOver) : Retry.NEVER;
        return new AttemptFailure(
                status.getCode(),
                text,
                definite ? Effect.DEFINITE : Effect.UNKNOWN,
                retry,
                evidenceOf(status, text, handedOver),
                status.getCause());
    }

    /** Classifies a failed log-in. Whether it had a connection is not recorded, but a TLS problem implies that it had none. */
    static AttemptFailure ofLogIn(Status status) {
        AttemptFailure sent = of(status, false, true);
        AttemptFailure unsent =
                new AttemptFailure(sent.code, sent.text, sent.effect, sent.retry, Evidence.NO_CONNECTION, sent.cause);
        return sent.evidence == Evidence.NO_RESPONSE && TlsProblem.of(unsent).isPresent() ? unsent : sent;
    }

    /**
     * Maps {@code UNKNOWN} to {@code UNAVAILABLE} if gRPC wrote to a connection that had just closed. That is as
     * transient as any other lost connection.
     */
    private static Status withCodeOfLostConnection(Status status) {
        return status.getCode() == Status.Code.UNKNOWN && status.getCause() instanceof ClosedChannelException
                ? Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(status.getCause())
                : status;
    }

    private static Evidence evidenceOf(Status status, String text, boolean handedOver) {
        if (!handedOver) {
            return Evidence.NO_CONNECTION;
        }
        return SENT_BY_GRPC.contains(status.getCode()) && !isFromServer(text) ? Evidence.NO_RESPONSE : Evidence.SERVER;
    }

    /** Returns this failure for a numbered write that may have happened. Such a write is as safe to repeat as a read. */
    AttemptFailure inDoubt() {
        Retry again = evidence == Evidence.SERVER ? retryOf(code.toStatus(), text, true) : Retry.NEXT_ENDPOINT;
        return new AttemptFailure(code, text, Effect.UNKNOWN, again, evidence, cause);
    }

    /** Whether a read has failed because its response was too large for the link and the timeout. */
    public static boolean isSlowResponse(ClientException failed) {
        return failed.reason().equals(SLOW_RESPONSE.text);
    }

    boolean isTimeout() {
        return code == Status.Code.DEADLINE_EXCEEDED || text.startsWith("etcdserver: request timed out");
    }

    boolean isFromServer() {
        return isFromServer(text);
    }

    private static boolean isFromServer(String text) {
        return text.startsWith("etcdserver: ") || text.startsWith("lockstep: ");
    }

    /** Whether the error text says that a standby refused a call that the leading site would have served. */
    static boolean isStandbyRefusal(String text) {
        return text.startsWith("lockstep: ") && STANDBY_REFUSALS.stream().anyMatch(text::startsWith);
    }

    private static boolean isRefusal(Status status, String text) {
        if (BEFORE_PROPOSING.contains(text)
                || isStandbyRefusal(text)
                || DetachedSiteGuard.isRefusal(text)
                || text.startsWith(SITE_NOT_READY)
                || text.startsWith("lockstep: the member list lacks this node's peer address")
                || text.startsWith(VOTER_IS_CHANGING)) {
            return true;
        }
        return switch (status.getCode()) {
            case INVALID_ARGUMENT,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    PERMISSION_DENIED,
                    UNAUTHENTICATED,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED -> true;
            // Only the two errors about a request's size are definite. The limit on the response ("trying to send
            // message larger than max") is checked after the write has happened.
            case RESOURCE_EXHAUSTED ->
                text.startsWith("grpc: received message larger than max")
                        || text.startsWith("gRPC message exceeds maximum size");
            case DATA_LOSS -> text.equals("etcdserver: corrupt cluster");
            case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, ABORTED, INTERNAL, UNAVAILABLE -> false;
        };
    }

    private static Retry retryOf(Status status, String text, boolean handedOver) {
        Status.Code code = status.getCode();
        if (text.startsWith(SITE_NOT_READY)) {
            return Retry.NEVER;
        }
        if (text.equals(LEARNER) || text.equals(NO_LEADER)) {
            return Retry.NEXT_ENDPOINT;
        }
        if (text.equals(TOO_MANY_REQUESTS) || (code == Status.Code.UNAVAILABLE && text.startsWith("etcdserver: "))) {
            return Retry.AFTER_BACKOFF;
        }
        // INTERNAL means that the connection broke inside a frame, and CANCELLED that the server went down. Writes with
        // these codes have an unknown outcome, so only reads and numbered writes reach this line.
        boolean broken = handedOver && (code == Status.Code.INTERNAL || code == Status.Code.CANCELLED);
        // DEADLINE_EXCEEDED means only that this attempt's deadline has passed. RetryPlan checks whether the call has
        // time left.
        return broken || code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED
                ? Retry.NEXT_ENDPOINT
                : Retry.NEVER;
    }

    /** Returns a one-line message: the server's text, or what is known about the connection's failure. */
    private static String textOf(Status status) {
        String text = status.getDescription();
        String cause = rootMessage(status.getCause());
        if (text == null || text.isEmpty()) {
            return cause.isEmpty() ? status.getCode().toString() : cause;
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return NOT_IN_TIME;
        }
        // gRPC appends its channel pipeline on further lines.
        int lineEnd = text.indexOf('\n');
        String line = lineEnd < 0 ? text : text.substring(0, lineEnd);
        if (cause.isEmpty() || isFromServer(text)) {
            return line;
        }
        return line.equals("io exception") ? cause : line + ": " + cause;
    }

    private static String rootMessage(@Nullable Throwable cause) {
        Throwable last = cause;
        for (int depth = 0; last != null && last.getCause() != null && depth < 10; depth++) {
            last = last.getCause();
        }
        if (last == null) {
            return "";
        }
        String message = last.getMessage();
        return message == null
                ? last.getClass().getSimpleName()
                : NOISE.matcher(message).replaceAll("");
    }

    /** Returns the exception for a failure that does not belong to a single call. */
    public ClientException toException(ClientException.Attempts made) {
        return toException(made, null);
    }

    ClientException toException(ClientException.Attempts made, @Nullable Asked asked) {
        return switch (effect) {
            case DEFINITE -> new DefiniteFailure(this, made, asked);
            case UNKNOWN -> new UnknownOutcome(this, made, asked);
        };
    }
}
