package io.lockstep.jepsen.check;

/** The verdict of a checker, from best to worst. The verdict of a run is the worst verdict of its checkers. */
public enum Verdict {
    VALID,
    UNKNOWN,
    INVALID;

    public Verdict and(Verdict other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
