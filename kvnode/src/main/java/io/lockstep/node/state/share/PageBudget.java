package io.lockstep.node.state.share;

/** Bounds one page of rows or conflicts. The first row always fits, so that the reader makes progress. */
final class PageBudget {
    private final int maxRows;
    private int rows;
    private int skipped;
    private long bytes;
    private boolean exceeded;

    PageBudget(int maxRows) {
        this.maxRows = maxRows;
    }

    /** Counts a row, and returns whether it fits. */
    boolean take(int rowBytes) {
        rows++;
        bytes += rowBytes;
        exceeded |= rows > maxRows || (rows > 1 && bytes > ShareLimits.PAGE_BYTES);
        return !exceeded;
    }

    /** Counts a row that is left out, and returns whether the reader may continue. */
    boolean skip() {
        skipped++;
        exceeded |= skipped > ShareLimits.SCANNED_ROWS;
        return !exceeded;
    }

    boolean isExceeded() {
        return exceeded;
    }
}
