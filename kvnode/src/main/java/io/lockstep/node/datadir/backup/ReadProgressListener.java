package io.lockstep.node.datadir.backup;

/** Receives progress and warnings while a backup is read. It is called on the reading thread. */
public interface ReadProgressListener {
    ReadProgressListener NONE = new ReadProgressListener() {};

    /**
     * Reports the progress of a step.
     *
     * @param step a description of the current step, such as "checking the file"
     * @param totalBytes the size of the step, or 0 if it is unknown
     */
    default void progress(String step, long doneBytes, long totalBytes) {}

    /** Reports a one-line warning for the operator about data that is still usable. */
    default void warning(String line) {}
}
