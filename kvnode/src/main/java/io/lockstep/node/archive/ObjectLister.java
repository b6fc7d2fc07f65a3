package io.lockstep.node.archive;

import java.io.IOException;
import java.util.List;

/**
 * Lists the objects of an archive page by page, because ten years produce 30 million. This interface keeps the rules of
 * this package free of I/O.
 */
public interface ObjectLister {
    /** How many names a leader asks for at once. */
    int PAGE = 5_000;

    record Listed(ObjectName name, long bytes) {}

    /**
     * Returns the folders of the chains, each as its first run without a timeline. They are sorted by start time, which
     * comes from the leaders' clocks.
     */
    List<LeaderRun> chains() throws IOException;

    /** Returns the runs of a chain, sorted by start time, which comes from the leaders' clocks. */
    List<LeaderRun> runs(LeaderRun chain) throws IOException;

    /** Returns a run's objects from a number on, in order. There are fewer than the limit only at the run's end. */
    List<Listed> from(LeaderRun run, long number, int limit) throws IOException;

    /** Like {@link #from}, for the objects after the given one. */
    List<Listed> after(ObjectName name, int limit) throws IOException;
}
