package io.lockstep.bench.slow;

import java.util.function.DoubleBinaryOperator;

/**
 * A goal beyond a situation's requirement. It is shown, but does not affect the exit code.
 *
 * @param margin by how much a value beats the goal, given the peer's value; NaN if a value that it needs is missing
 */
record PerformanceAim(String text, DoubleBinaryOperator margin) {
    static final PerformanceAim NONE = new PerformanceAim("none", (own, peer) -> Double.NaN);
    static final PerformanceAim PEERS_TIME = new PerformanceAim("at most the peer's median", (own, peer) -> peer - own);
    static final PerformanceAim PEERS_LONGEST =
            new PerformanceAim("at most the peer's longest time", (own, peer) -> peer - own);
    static final PerformanceAim PEERS_RATE = new PerformanceAim("at least the peer's rate", (own, peer) -> own - peer);

    static PerformanceAim atMost(Number limit, String unit) {
        return new PerformanceAim("at most " + limit + " " + unit, (own, peer) -> limit.doubleValue() - own);
    }

    String judge(double own, double peer) {
        double ahead = margin.applyAsDouble(own, peer);
        return Double.isNaN(ahead) ? text : text + (ahead >= 0 ? ": reached" : ": not reached");
    }
}
