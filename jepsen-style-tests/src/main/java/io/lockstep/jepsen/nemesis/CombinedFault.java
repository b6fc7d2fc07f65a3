package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.jepsen.history.Promotion;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Two faults at the same time: the inner one begins and ends while the outer one lasts. */
final class CombinedFault implements Fault {
    private final Fault outer;
    private final Fault inner;
    /** The names of the faults that were picked at random; empty if none was. */
    private final String what;

    CombinedFault(Fault outer, Fault inner, String what) {
        this.outer = outer;
        this.inner = inner;
        this.what = what;
    }

    /** Combines two faults. Each chooses its own nodes, which may be the same. */
    static FaultKind.RandomizedFactory of(FaultKind outer, FaultKind inner) {
        return (cluster, nodes, pick) -> new CombinedFault(outer.on(cluster, pick), inner.on(cluster, pick), "");
    }

    /** Combines two faults, of which the inner one is not a {@code FaultKind} itself. */
    static FaultKind.RandomizedFactory of(FaultKind outer, FaultKind.RandomizedFactory inner) {
        return (cluster, nodes, pick) -> new CombinedFault(outer.on(cluster, pick), inner.on(cluster, nodes, pick), "");
    }

    /** Combines a random outer fault with a random inner fault. */
    static FaultKind.RandomizedFactory anyOf(List<FaultKind> outers, List<FaultKind> inners) {
        return (cluster, nodes, pick) -> {
            SplittableRandom random = new SplittableRandom(pick);
            FaultKind outer = outers.get(random.nextInt(outers.size()));
            FaultKind inner = inners.get(random.nextInt(inners.size()));
            String what = inner.label() + " during " + outer.label();
            return new CombinedFault(outer.on(cluster, pick), inner.on(cluster, pick), what);
        };
    }

    /** Combines two faults on the same nodes. */
    static FaultKind.Factory onSame(FaultKind.Factory outer, FaultKind.Factory inner) {
        return (cluster, nodes) -> new CombinedFault(outer.on(cluster, nodes), inner.on(cluster, nodes), "");
    }

    @Override
    public ProblemList begin() throws IOException {
        return named(outer.begin().and(Fault.attempt(inner::begin)));
    }

    @Override
    public ProblemList sustain(long millis) throws IOException {
        return named(inner.sustain(millis));
    }

    private ProblemList named(ProblemList problems) {
        return what.isEmpty() ? problems : problems.prefixed(what + ": ");
    }

    /** Undoes the outer fault even if undoing the inner one throws, and reports the problems of both. */
    @Override
    public ProblemList end() {
        return named(Fault.attempt(inner::end).and(Fault.attempt(outer::end)));
    }

    @Override
    public List<Promotion> promotions() {
        return Stream.concat(outer.promotions().stream(), inner.promotions().stream())
                .toList();
    }

    @Override
    public String detail() {
        return (what.isEmpty() ? "" : ", " + what) + outer.detail() + inner.detail();
    }
}
