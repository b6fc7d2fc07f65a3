package io.lockstep.client;

import io.grpc.Status;
import io.lockstep.client.internal.call.Asked;
import io.lockstep.client.internal.call.Failure;
import io.lockstep.client.internal.call.FailureText;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call that failed. After a {@link DefiniteFailure}, nothing has happened and nothing will. After an
 * {@link UnknownOutcome}, the write may have happened or may still happen. A read changes nothing, so its failures are
 * always definite.
 *
 * <p>The message is the server's own text where a server answered (texts are API: {@code "etcdserver: no leader"}). Otherwise
 * it names the endpoints that did not answer. {@link #toString}, and so a stack trace and most logs, also has the call, its
 * endpoint and its deadline.
 */
public abstract sealed class ClientException extends RuntimeException permits DefiniteFailure, UnknownOutcome {
    private static final long serialVersionUID = 1L;

    private final Status.Code code;
    private final Attempts made;
    private final String reason;
    private final @Nullable Asked asked;

    /**
     * The attempts of a call.
     *
     * @param count how many times the call was tried; 0: it never left the client
     * @param endpoint the one whose failure is shown, as {@code host:port}
     * @param endpoints how many the client has
     * @param unreachable those, as {@code host:port}, which the call could not connect to when it last tried
     */
    public record Attempts(int count, String endpoint, int endpoints, List<String> unreachable)
            implements Serializable {}

    /** @param asked null: the failure is not one call's */
    ClientException(Failure failure, Attempts made, @Nullable Asked asked) {
        super(FailureText.message(failure, made, asked), failure.cause());
        this.code = failure.code();
        this.made = made;
        this.reason = failure.text();
        this.asked = asked;
    }

    /** The gRPC code of the attempt that {@link #endpoint} names. */
    public Status.Code code() {
        return code;
    }

    /**
     * The endpoint of the failure that is shown, as {@code host:port}. If the outcome is unknown, that is the last one.
     * Of several definite failures, the answer of a server is shown rather than a lost connection, and that rather than
     * a refused one; of equal ones the newest.
     */
    public String endpoint() {
        return made.endpoint();
    }

    /** How many times the call was tried; 0: it never left the client. */
    public int attempts() {
        return made.count();
    }

    /** Returns the attempts of the call. */
    public Attempts made() {
        return made;
    }

    /** The message without endpoints and times, such as {@code "Connection refused"}, for texts that name them already. */
    public String reason() {
        return reason;
    }

    /**
     * The call as grpc names it, such as {@code etcdserverpb.KV/Put}. Empty if the failure is not one call's: the end of a watch,
     * or of the wait for a lock.
     */
    public Optional<String> method() {
        return Optional.ofNullable(asked).map(Asked::method);
    }

    /** How long the call was allowed to take, all its attempts together. Empty like {@link #method}. */
    public Optional<Duration> deadline() {
        return Optional.ofNullable(asked).map(Asked::deadline);
    }

    /** The class and the message, then the call, its endpoint, attempts and deadline. */
    @Override
    @SuppressWarnings("OverrideThrowableToString") // The message must stay the server's.
    public String toString() {
        return super.toString() + " [" + FailureText.details(made, asked) + "]";
    }
}
