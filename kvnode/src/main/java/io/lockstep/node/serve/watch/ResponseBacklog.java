package io.lockstep.node.serve.watch;

/**
 * The responses that a watch stream has queued but not yet written to its socket. The watch thread calls these methods.
 */
public interface ResponseBacklog {
    /** Returns how many responses wait; a run of {@link SharedEvents} counts as one. They leave in order. */
    int size();

    /** Returns a number that grows while responses reach the socket. */
    long progress();

    /** Whether the stream also needs its events as JSON. */
    boolean isJson();

    /** Drops the responses and resets the stream. Its client must watch again. */
    void discard();
}
