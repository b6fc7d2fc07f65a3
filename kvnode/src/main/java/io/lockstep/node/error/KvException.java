package io.lockstep.node.error;

import java.util.concurrent.CompletionException;

/**
 * A call that did not succeed. The subclass tells the caller what it may conclude. A {@link Rejected} write was refused
 * by every member alike. A {@link Failed} write did not happen, and may be retried. An {@link Unknown} write may or may
 * not have happened, so the server never retries it.
 */
public abstract sealed class KvException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final KvError error;

    private KvException(KvError error, String text) {
        super(text, null, false, false);
        this.error = error;
    }

    public KvError error() {
        return error;
    }

    /** Returns the error of a call that a limit has refused. */
    public static KvException tooManyRequests() {
        return new Failed(KvError.TOO_MANY_REQUESTS);
    }

    /** Unwraps the {@link CompletionException}s that dependent futures put around a failure. */
    public static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? causeOf(cause) : failure;
    }

    /** The request was refused, and would be refused again in the same state. */
    public static final class Rejected extends KvException {
        private static final long serialVersionUID = 1L;

        public Rejected(KvError error) {
            super(error, error.text());
        }

        /** Appends a detail to the error's text that says what exactly was wrong. */
        public Rejected(KvError error, String detail) {
            super(error, error.text() + ": " + detail);
        }
    }

    /** The request definitely had no effect, so a retry is safe. */
    public static final class Failed extends KvException {
        private static final long serialVersionUID = 1L;

        public Failed(KvError error) {
            super(error, error.text());
        }

        /** Appends a detail to the error's text that says what exactly was wrong. */
        public Failed(KvError error, String detail) {
            super(error, error.text() + ": " + detail);
        }
    }

    /** The request may or may not have taken effect, and may still do so. */
    public static final class Unknown extends KvException {
        private static final long serialVersionUID = 1L;

        public Unknown(KvError error) {
            super(error, error.text());
        }

        /** Appends a detail to the error's text. */
        public Unknown(KvError error, String detail) {
            super(error, error.text() + ": " + detail);
        }
    }
}
