package io.lockstep.bench.load;

/** A load could not be run; the message is one line for a person. */
public final class LoadFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LoadFailedException(String message) {
        super(message);
    }

    /**
     * Reports calls that never completed. The client has no timeout, so they would otherwise be missing from the
     * errors.
     */
    static LoadFailedException unanswered(long calls, long seconds) {
        return new LoadFailedException(calls + " calls had no answer " + seconds + " s after the load: a server hangs");
    }
}
