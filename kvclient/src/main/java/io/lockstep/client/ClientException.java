package io.lockstep.client;

import io.grpc.Status;
import io.lockstep.client.internal.call.Asked;
import io.lockstep.client.internal.call.AttemptFailure;
import io.lockstep.client.internal.call.FailureText;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call has failed. After a {@link DefiniteFailure}, nothing has happened and nothing will. After an
 * {@link UnknownOutcome}, the write may have happened or may still happen. A read changes nothing, so its failures are
 * always definite.
 *
 * <p>If a server answered, the message is the server's text, which programs may match ({@code "etcdserver: no
 * leader"}). Otherwise it names the endpoints that did not answer. {@link #toString}, which stack traces and most logs
 * show, adds the call, its endpoint and its deadline, and advice for some common mistakes.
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
     * @param count how often the call was tried; 0 if it never left the client
     * @param endpoint the endpoint whose failure the exception reports, as {@code host:port}
     * @param endpoints how many endpoints the client has
     * @param unreachable the endpoints, as {@code host:port}, to which the call could not connect when it last tried
     *     them
     */
    public record Attempts(int count, String endpoint, int endpoints, List<String> unreachable)
            implements Serializable {}

    /**
     * @param asked null if the failure does not belong to a single call
     */
    ClientException(AttemptFailure failure, Attempts made, @Nullable Asked asked) {
        super(FailureText.message(failure, made, asked), failure.cause());
        this.code = failure.code();
        this.made = made;
        this.reason = failure.text();
        this.asked = asked;
    }

    ClientException(ClientException original) {
        super(original.getMessage(), original.getCause());
        this.code = original.code;
        this.made = original.made;
        this.reason = original.reason;
        this.asked = original.asked;
    }

    /** Internal: returns a copy of the same type, with the current thread's stack. */
    public final ClientException withCurrentStack() {
        if (this instanceof Busy busy) {
            return new Busy(busy);
        }
        return this instanceof UnknownOutcome unknown
                ? new UnknownOutcome(unknown)
                : new DefiniteFailure((DefiniteFailure) this);
    }

    /** Returns the gRPC code of the attempt at {@link #endpoint}. */
    public Status.Code code() {
        return code;
    }

    /**
     * Returns the endpoint whose failure this exception reports, as {@code host:port}. For an unknown outcome, that is
     * the last endpoint tried. Among definite failures, a server's response is preferred to a lost connection, and a lost
     * connection to a refused connection. Among equals, the newest is reported.
     */
    public String endpoint() {
        return made.endpoint();
    }

    /** Returns how often the call was tried, or 0 if it never left the client. */
    public int attempts() {
        return made.count();
    }

    /** Returns the attempts of the call. */
    public Attempts made() {
        return made;
    }

    /** Returns the message without endpoints and times, such as {@code "Connection refused"}. */
    public String reason() {
        return reason;
    }

    /**
     * Returns the full gRPC name of the call, such as {@code etcdserverpb.KV/Put}. It is empty if the failure does not
     * belong to a single call, as when a watch ends or the wait for a lock times out.
     */
    public Optional<String> method() {
        return Optional.ofNullable(asked).map(Asked::method);
    }

    /** Returns the time limit for all attempts of the call together. It is empty whenever {@link #method} is. */
    public Optional<Duration> deadline() {
        return Optional.ofNullable(asked).map(Asked::deadline);
    }

    /** Returns the class and the message, followed by the call, its endpoint, attempts and deadline. */
    @Override
    @SuppressWarnings("OverrideThrowableToString") // getMessage() must remain the server's text.
    public String toString() {
        return super.toString() + " [" + FailureText.details(made, asked) + "]"
                + FailureText.advice(String.valueOf(getMessage()), reason, asked);
    }
}
