package io.lockstep.bench.sharing;

/** The total of a counter that is sometimes reset to zero. Increments between the last sample and a reset are lost. */
final class ResettingCounterTotal {
    private long beforeRestart;
    private long last;

    /** Zero is ignored, because a member also reports it while it has no figures from its leader. */
    void sample(long count) {
        if (count == 0) {
            return;
        }
        if (count < last) {
            beforeRestart += last;
        }
        last = count;
    }

    long total() {
        return beforeRestart + last;
    }
}
