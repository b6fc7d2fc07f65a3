package io.lockstep.bench.slow;

import static io.lockstep.bench.compare.NumberFormatting.figure;

/**
 * What one system did in one situation.
 *
 * @param value the figure that the situation's {@link PerformanceAim} judges, or NaN if there is none
 */
public record Outcome(Verdict verdict, String text, double value) {
    /** Whether the situation's requirement is met. */
    public enum Verdict {
        MET,
        MISSED,
        /** The situation could not be measured. */
        FAILED
    }

    static Outcome of(boolean met, String format, Object... values) {
        return new Outcome(met ? Verdict.MET : Verdict.MISSED, figure(format, values), Double.NaN);
    }

    static Outcome failed(String reason) {
        return new Outcome(Verdict.FAILED, "FAILED: " + reason, Double.NaN);
    }

    Outcome withValue(double measured) {
        return new Outcome(verdict, text, measured);
    }
}
