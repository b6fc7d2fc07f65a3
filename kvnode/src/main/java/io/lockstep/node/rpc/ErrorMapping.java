package io.lockstep.node.rpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The only class that turns failures into gRPC statuses (invariant I13). */
public final class ErrorMapping {
    private static final Logger LOG = LoggerFactory.getLogger(ErrorMapping.class);

    private static final Map<KvError, Status> STATUSES = new EnumMap<>(KvError.class);

    static {
        for (KvError error : KvError.values()) {
            STATUSES.put(error, Status.fromCodeValue(error.code().number()).withDescription(error.text()));
        }
    }

    private ErrorMapping() {}

    /** The error of a numbered write, as the deduplication table stores it. Its text may come from another release. */
    public static final class StoredWriteError extends StatusRuntimeException {
        private static final long serialVersionUID = 1L;

        public StoredWriteError(Status status) {
            super(status);
        }
    }

    /** Thrown if a body or a header can't be parsed. */
    public static final class Unreadable extends StatusRuntimeException {
        private static final long serialVersionUID = 1L;

        public Unreadable(Status status) {
            super(status);
        }

        public Unreadable(String what) {
            this(Status.INVALID_ARGUMENT.withDescription(what));
        }
    }

    /**
     * Returns the status that the client gets. A failure that is not a {@link KvException} or a cancellation is a bug,
     * and is logged here without the request.
     *
     * @param method the full name of the method, for the log
     */
    public static Status toStatus(Throwable failure, String method) {
        Throwable cause = KvException.causeOf(failure);
        if (cause instanceof KvException known) {
            Status status = known instanceof KvException.Rejected && isRecipe(method)
                    ? Status.UNKNOWN.withDescription(known.error().text())
                    : of(known.error());
            String text = String.valueOf(known.getMessage());
            return text.equals(status.getDescription()) ? status : status.withDescription(text);
        }
        if (cause instanceof StoredWriteError || cause instanceof Unreadable) {
            return ((StatusRuntimeException) cause).getStatus();
        }
        if (cause instanceof CancellationException) {
            return of(KvError.CANCELLED);
        }
        LOG.error("{} failed unexpectedly", method, cause);
        return Status.INTERNAL.withDescription("lockstep: internal error, see this member's log");
    }

    /**
     * Whether the method belongs to the lock or election service. etcd reports their rejections with the code UNKNOWN,
     * and clients match the texts.
     */
    private static boolean isRecipe(String method) {
        return method.startsWith("v3lockpb.") || method.startsWith("v3electionpb.");
    }

    public static Status of(KvError error) {
        Status status = STATUSES.get(error);
        if (status == null) {
            throw new IllegalStateException("no gRPC status is defined for " + error);
        }
        return status;
    }

    public static Status protocolViolation(String what) {
        return Status.INTERNAL.withDescription(what);
    }

    /** Returns the status for a call whose client's own deadline has passed. */
    public static Status deadlineExceeded() {
        return Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");
    }

    /** Returns a status after which etcd's clients open their stream again, unlike after "too many requests". */
    public static Status unreadRequests() {
        return Status.UNAVAILABLE.withDescription(
                "lockstep: too many requests wait in this client's streams: open the stream again");
    }

    /**
     * Returns the status for a watch stream whose caller is no longer known. The code makes etcd's clients log in again and
     * resume their watches, and the text does that for the Java client.
     */
    public static Status logInAgain(KvError reason) {
        return Status.UNAVAILABLE.withDescription(reason.text());
    }

    public static Status metadataTooLarge(int bytes, int maxBytes) {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "lockstep: the call's metadata has " + bytes + " bytes: send at most " + maxBytes);
    }

    public static Status messageTooLarge(int bytes, int maxBytes) {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "grpc: received message larger than max (" + bytes + " vs. " + maxBytes + ")");
    }
}
