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
 * One failed attempt, classified. The main risk of a client lies here: if it repeats a write that has happened,
 * somebody else's update may be lost. So a failure counts as definite only for one of these reasons:
 *
 * <ul>
 *   <li>The attempt was never handed to a connection, so the request cannot have been sent.
 *   <li>The text is one that servers send only before they propose the write ({@link #BEFORE_PROPOSING}, {@link #OF_A_STANDBY}).
 *   <li>The code is one of a rejection: the request was malformed or forbidden, or was rejected at apply and changed
 *       nothing.
 * </ul>
 *
 * <p>The outcome of a write is unknown after every other Unavailable: a time-out, a change of the leader, a server that
 * stops, a lost connection. It is also unknown after "database space exceeded", since etcd sends that for the very put
 * that crossed the quota and was applied. "leader changed" counts as unknown too: etcd sends it for reads only, but
 * does not promise that.
 */
public record Failure(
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

    /** Where a failure comes from. Of several attempts, the user is shown the one that says most, which is the last here. */
    enum Evidence {
        /** No connection was made. */
        NO_CONNECTION,
        /** A connection was made, but no answer came. */
        NO_ANSWER,
        /** The server has answered. */
        SERVER
    }

    private static final String NO_LEADER = "etcdserver: no leader";
    private static final String LEARNER = "etcdserver: rpc not supported for learner";
    /** Begins the failure of an attempt that an interceptor or a channel of the user's own did not let through. */
    static final String NOT_SENT = "could not be sent";

    /** When no answer has come by the deadline. */
    static final String NOT_IN_TIME = "no answer within the deadline";

    static final String TOO_MANY_REQUESTS = "etcdserver: too many requests";

    /** Begins the rejection of a change of members that comes while the one before is unfinished. */
    private static final String VOTER_IS_CHANGING = "lockstep: voters change one at a time";

    private static final Set<String> BEFORE_PROPOSING = Set.of(NO_LEADER, TOO_MANY_REQUESTS, LEARNER);

    /** Begin what a member of a standby answers to writes, and to reads that the site that leads must confirm. */
    private static final List<String> OF_A_STANDBY = List.of(
            "lockstep: this site follows another one",
            "lockstep: another site has taken over",
            "lockstep: this site may have been replaced",
            "lockstep: the site that this one follows does not answer");

    /** Begins the refusal of a change of sites that may succeed later. The caller decides how long to try. */
    public static final String SITE_NOT_READY = "lockstep: the site that takes over is not ready";

    /** What netty adds for its authors: the name of the system call, and the bytes that were no TLS. */
    private static final Pattern NOISE =
            Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-\\d+\\): |: [0-9a-f]{16,}$");

    /** grpc reports lost connections with these codes. Servers send them too, with a text that begins with their name. */
    private static final Set<Status.Code> SENT_BY_GRPC = Set.of(
            Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.CANCELLED,
            Status.Code.INTERNAL,
            Status.Code.UNKNOWN);

    /** The client's own decision, with nothing in flight. */
    public static Failure ofClient(Status.Code code, String why) {
        return new Failure(code, why, Effect.DEFINITE, Retry.NEVER, Evidence.SERVER, null);
    }

    /** Of several calls together, of which one may have had an effect. */
    public static Failure unknown(Status.Code code, String why) {
        return new Failure(code, why, Effect.UNKNOWN, Retry.NEVER, Evidence.SERVER, null);
    }

    /** @param handedOver whether the attempt was given to a live connection: from then on it may have been sent */
    static Failure of(Status reported, boolean write, boolean handedOver) {
        Status status = withCodeOfLostConnection(reported);
        String text = textOf(status);
        boolean definite = !write || !handedOver || isRefusal(status, text);
        Retry retry = definite ? retryOf(status, text, handedOver) : Retry.NEVER;
        return new Failure(
                status.getCode(),
                text,
                definite ? Effect.DEFINITE : Effect.UNKNOWN,
                retry,
                evidenceOf(status, text, handedOver),
                status.getCause());
    }

    /** grpc reports Unknown if it writes to a connection that has just closed, although that passes like every other loss. */
    private static Status withCodeOfLostConnection(Status status) {
        return status.getCode() == Status.Code.UNKNOWN && status.getCause() instanceof ClosedChannelException
                ? Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(status.getCause())
                : status;
    }

    private static Evidence evidenceOf(Status status, String text, boolean handedOver) {
        if (!handedOver) {
            return Evidence.NO_CONNECTION;
        }
        return SENT_BY_GRPC.contains(status.getCode()) && !isServersOwn(text) ? Evidence.NO_ANSWER : Evidence.SERVER;
    }

    private static boolean isServersOwn(String text) {
        return text.startsWith("etcdserver: ") || text.startsWith("lockstep: ");
    }

    /** Whether the site that leads would have carried out the call. */
    static boolean isOfStandby(String text) {
        return text.startsWith("lockstep: ") && OF_A_STANDBY.stream().anyMatch(text::startsWith);
    }

    private static boolean isRefusal(Status status, String text) {
        if (BEFORE_PROPOSING.contains(text)
                || isOfStandby(text)
                || text.startsWith(SITE_NOT_READY)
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
            // The two limits that a server checks on the request. It checks the limit on answers ("trying to send
            // message larger than max") after the write.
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
        // Internal: the connection broke inside a frame. Cancelled: the server went down. Only reads get here with
        // these two.
        boolean broken = handedOver && (code == Status.Code.INTERNAL || code == Status.Code.CANCELLED);
        // The deadline is the attempt's, which is shorter than the call's: RetryPlan checks how much time is left.
        return broken || code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED
                ? Retry.NEXT_ENDPOINT
                : Retry.NEVER;
    }

    /** One line for a person: the server's text, or what is known about the connection's failure. */
    private static String textOf(Status status) {
        String text = status.getDescription();
        String cause = rootMessage(status.getCause());
        if (text == null || text.isEmpty()) {
            return cause.isEmpty() ? status.getCode().toString() : cause;
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return NOT_IN_TIME;
        }
        // grpc appends its channel pipeline on further lines.
        int lineEnd = text.indexOf('\n');
        String line = lineEnd < 0 ? text : text.substring(0, lineEnd);
        if (cause.isEmpty() || isServersOwn(text)) {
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

    /** Of something that is more than one call, or none. */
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
