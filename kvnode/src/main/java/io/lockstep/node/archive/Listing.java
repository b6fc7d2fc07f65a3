package io.lockstep.node.archive;

import java.io.IOException;
import java.util.List;

/** The names in an archive, a few at a time: ten years have 30 million. It keeps the rules of this package free of I/O. */
public interface Listing {
    /** How many names a leader asks for at once. */
    int PAGE = 5_000;

    record Listed(Name name, long bytes) {}

    /** Returns the folders of the chains, each as its first run without a timeline. Their order is that of the clocks. */
    List<Run> chains() throws IOException;

    /** Returns the runs of a chain, in the order of their leaders' clocks. */
    List<Run> runs(Run chain) throws IOException;

    /** Returns a run's objects from a number on, in order. There are fewer than the limit only at the run's end. */
    List<Listed> from(Run run, long number, int limit) throws IOException;

    /** Like {@link #from}, for the objects that follow one. */
    List<Listed> after(Name name, int limit) throws IOException;
}
