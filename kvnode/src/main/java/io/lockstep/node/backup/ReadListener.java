package io.lockstep.node.backup;

/** Hears how the reading of a backup proceeds. The reading thread calls it. */
public interface ReadListener {
    ReadListener NONE = new ReadListener() {};

    /**
     * @param step what happens now: "checking the file"
     * @param totalBytes 0 if the step has no measure
     */
    default void progress(String step, long doneBytes, long totalBytes) {}

    /** Reports in one line what the operator must know about the data, although it can be used. */
    default void warning(String line) {}
}
