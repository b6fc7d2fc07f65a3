package io.lockstep.lab;

import io.lockstep.api.ReadPath;
import io.lockstep.charts.Point;
import io.lockstep.charts.ShadedBand;
import io.lockstep.jepsen.check.Quantiles;
import io.lockstep.jepsen.check.TrueStaleness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** Computes the figures and chart series of a run from its samples. */
final class SampleAnalyzer {
    /**
     * A call sent within this time after a fault counts as affected, because elections and catching up take that long.
     */
    private static final long AFTERMATH_NANOS = Duration.ofSeconds(2).toNanos();

    private static final int BINS = 60;

    /** Latencies have wider bins, because a percentile needs more samples than a count. */
    static final int BINS_PER_LATENCY = 2;

    private final Observations observed;
    private final List<CallSample> samples;
    private final TrueStaleness staleness;
    private final double seconds;
    private final double binSeconds;

    private SampleAnalyzer(Observations observed) {
        this.observed = observed;
        this.samples = observed.samples().stream()
                .filter(sample ->
                        sample.sentNanos() >= observed.originNanos() && sample.sentNanos() < observed.endedNanos())
                .toList();
        this.staleness = new TrueStaleness(observed.samples().stream()
                .filter(sample -> !sample.level().isRead() && sample.answered() && sample.revision() > 0)
                .map(write -> new TrueStaleness.Write(write.revision(), write.endedNanos())));
        this.seconds = observed.seconds(observed.endedNanos());
        this.binSeconds = seconds / BINS;
    }

    static LabResults of(Observations observed, LabResults.RunMetadata metadata, LabResults.ShopFigures shop) {
        return new SampleAnalyzer(observed).run(metadata, shop);
    }

    private LabResults run(LabResults.RunMetadata metadata, LabResults.ShopFigures shop) {
        List<LabResults.Responses> responses = new ArrayList<>();
        Map<ConsistencyOrAckLevel, LabResults.Latency> latency = new EnumMap<>(ConsistencyOrAckLevel.class);
        for (ConsistencyOrAckLevel level : ConsistencyOrAckLevel.values()) {
            latency.put(level, latency(level));
            for (int node = 1; node <= LabCluster.NODES; node++) {
                responses.add(responses(node, level));
            }
        }
        Map<Integer, LabResults.Staleness> stale = new TreeMap<>();
        for (int node = 1; node <= LabCluster.NODES; node++) {
            stale.put(node, staleness(node));
        }
        Map<ConsistencyOrAckLevel, LabResults.Losses> losses = new EnumMap<>(ConsistencyOrAckLevel.class);
        ConsistencyOrAckLevel.writes().forEach(level -> losses.put(level, losses(level)));
        return new LabResults(
                metadata,
                seconds,
                binSeconds,
                observed.faults().stream().map(this::band).toList(),
                observed.faults(),
                fault(InjectedFault.Kind.PARTITION).map(InjectedFault::node).orElse(0),
                share(samples.stream().filter(sample -> !hit(sample)).toList()),
                ConsistencyOrAckLevel.reads().stream().map(this::reads).toList(),
                ConsistencyOrAckLevel.writes().stream().map(this::writes).toList(),
                responses,
                latency,
                stale,
                losses,
                proof(),
                new LabResults.Standstill(
                        standstill(InjectedFault.Kind.PARTITION), standstill(InjectedFault.Kind.CRASH)),
                shop);
    }

    private long trueNanos(CallSample read) {
        return staleness.nanos(read.revision(), read.sentNanos());
    }

    private double trueMillis(CallSample read) {
        return trueNanos(read) / 1e6;
    }

    private ShadedBand band(InjectedFault fault) {
        return new ShadedBand(
                fault.kind().label() + ": n" + fault.node(),
                observed.seconds(fault.beganNanos()),
                observed.seconds(fault.endedNanos()));
    }

    private Optional<InjectedFault> fault(InjectedFault.Kind kind) {
        return observed.faults().stream().filter(each -> each.kind() == kind).findFirst();
    }

    private List<CallSample> of(ConsistencyOrAckLevel level) {
        return samples.stream().filter(sample -> sample.level() == level).toList();
    }

    private LabResults.ReadFigures reads(ConsistencyOrAckLevel level) {
        List<CallSample> all = of(level);
        List<CallSample> answered = all.stream().filter(CallSample::answered).toList();
        List<CallSample> proven = answered.stream()
                .filter(sample -> sample.provenMillis() != CallSample.UNPROVEN)
                .toList();
        return new LabResults.ReadFigures(
                level,
                share(all),
                share(inMinority(all)),
                quantiles(answered, sample -> !hit(sample)),
                quantiles(answered, this::hit),
                (int) answered.stream()
                        .filter(sample -> sample.served() != ReadPath.READ_PATH_LINEARIZABLE)
                        .count(),
                max(answered, this::trueMillis),
                max(proven, CallSample::provenMillis),
                proven.stream()
                        .map(sample -> new Point(trueMillis(sample), sample.provenMillis()))
                        .max(Comparator.comparingDouble(Point::x)),
                at(
                        0.5,
                        new Quantiles(
                                proven.stream().filter(sample -> !hit(sample)).mapToDouble(CallSample::provenMillis))),
                (int) answered.stream().filter(this::isBroken).count());
    }

    /** Whether the response is staler than the read allowed, or than the response claimed. */
    private boolean isBroken(CallSample read) {
        long trueNanos = trueNanos(read);
        boolean staler = read.provenMillis() != CallSample.UNPROVEN && trueNanos > nanos(read.provenMillis());
        return staler
                || switch (read.level()) {
                    case LINEARIZABLE -> trueNanos > 0;
                    case BOUNDED -> trueNanos > nanos(ConsistencyOrAckLevel.BOUND_MILLIS);
                    case SESSION -> read.revision() < read.askedRevision();
                    case STALE -> false;
                    case ACCEPTED, QUORUM, ALL -> throw new IllegalArgumentException("no read: " + read);
                };
    }

    private static long nanos(long millis) {
        return millis * 1_000_000;
    }

    private LabResults.WriteFigures writes(ConsistencyOrAckLevel level) {
        List<CallSample> all = of(level);
        List<CallSample> acknowledged =
                all.stream().filter(CallSample::answered).toList();
        Set<String> found = observed.found().getOrDefault(level, Set.of());
        boolean known = observed.found().containsKey(level);
        return new LabResults.WriteFigures(
                level,
                share(all),
                share(inMinority(all)),
                quantiles(acknowledged, sample -> !hit(sample)),
                quantiles(acknowledged, this::hit),
                known ? count(acknowledged, sample -> !found.contains(sample.key())) : LabResults.UNKNOWN,
                known ? count(all, sample -> !sample.answered() && found.contains(sample.key())) : LabResults.UNKNOWN,
                count(acknowledged, sample -> sample.missing() > 0));
    }

    private static int count(List<CallSample> some, Predicate<CallSample> which) {
        return (int) some.stream().filter(which).count();
    }

    private static LabResults.Share share(List<CallSample> some) {
        return new LabResults.Share(
                some.size(), (int) some.stream().filter(CallSample::inTime).count());
    }

    /** Returns the calls to the partitioned member whose whole deadline lay within the partition. */
    private List<CallSample> inMinority(List<CallSample> some) {
        Optional<InjectedFault> partition = fault(InjectedFault.Kind.PARTITION);
        return some.stream()
                .filter(sample -> partition
                        .filter(fault -> sample.node() == fault.node()
                                && sample.sentNanos() >= fault.inForceNanos()
                                && sample.sentNanos() + OpenLoopLoadGenerator.DEADLINE.toNanos() < fault.undoingNanos())
                        .isPresent())
                .toList();
    }

    private boolean hit(CallSample sample) {
        return observed.faults().stream()
                .anyMatch(fault -> sample.endedNanos() >= fault.beganNanos()
                        && sample.sentNanos() < fault.endedNanos() + AFTERMATH_NANOS);
    }

    private static LabResults.Quantiles quantiles(List<CallSample> answered, Predicate<CallSample> which) {
        Quantiles millis = latencies(
                answered.stream().filter(CallSample::inTime).filter(which).toList());
        return new LabResults.Quantiles(millis.count(), at(0.5, millis), at(0.99, millis));
    }

    private static double at(double share, Quantiles values) {
        return values.count() == 0 ? Double.NaN : values.at(share);
    }

    private static Quantiles latencies(List<CallSample> some) {
        return new Quantiles(some.stream().mapToDouble(CallSample::latencyMillis));
    }

    private static double max(List<CallSample> some, ToDoubleFunction<CallSample> value) {
        return some.stream().mapToDouble(value).max().orElse(Double.NaN);
    }

    /** Groups samples into bins by the time at which they were sent. */
    private Map<Integer, List<CallSample>> bins(List<CallSample> some, int perBin) {
        Map<Integer, List<CallSample>> bins = new TreeMap<>();
        for (CallSample sample : some) {
            int bin = (int) (observed.seconds(sample.sentNanos()) / (binSeconds * perBin));
            bins.computeIfAbsent(bin, none -> new ArrayList<>()).add(sample);
        }
        return bins;
    }

    private List<Point> series(List<CallSample> some, int perBin, ToDoubleFunction<List<CallSample>> value) {
        List<Point> points = new ArrayList<>();
        bins(some, perBin)
                .forEach((bin, inBin) ->
                        points.add(new Point((bin + 0.5) * binSeconds * perBin, value.applyAsDouble(inBin))));
        return points;
    }

    private LabResults.Responses responses(int node, ConsistencyOrAckLevel level) {
        List<CallSample> mine =
                of(level).stream().filter(sample -> sample.node() == node).toList();
        return new LabResults.Responses(
                node,
                level,
                series(mine, 1, bin -> share(bin).answered()),
                series(mine, 1, bin -> share(bin).failed()));
    }

    private LabResults.Latency latency(ConsistencyOrAckLevel level) {
        List<CallSample> answered =
                of(level).stream().filter(CallSample::inTime).toList();
        return new LabResults.Latency(
                series(answered, BINS_PER_LATENCY, bin -> latencies(bin).at(0.5)),
                series(answered, BINS_PER_LATENCY, bin -> latencies(bin).at(0.99)));
    }

    private LabResults.Staleness staleness(int node) {
        List<CallSample> answered = of(ConsistencyOrAckLevel.STALE).stream()
                .filter(sample -> sample.node() == node && sample.answered())
                .toList();
        List<CallSample> proven = answered.stream()
                .filter(sample -> sample.provenMillis() != CallSample.UNPROVEN)
                .toList();
        return new LabResults.Staleness(
                series(answered, 1, bin -> max(bin, this::trueMillis)),
                series(proven, 1, bin -> max(bin, CallSample::provenMillis)));
    }

    private LabResults.Losses losses(ConsistencyOrAckLevel level) {
        Set<String> found = observed.found().get(level);
        if (found == null) {
            return new LabResults.Losses(List.of(), List.of());
        }
        List<CallSample> acknowledged =
                of(level).stream().filter(CallSample::answered).toList();
        return new LabResults.Losses(
                series(
                        acknowledged,
                        1,
                        bin -> bin.stream()
                                .filter(sample -> found.contains(sample.key()))
                                .count()),
                series(
                        acknowledged,
                        1,
                        bin -> bin.stream()
                                .filter(sample -> !found.contains(sample.key()))
                                .count()));
    }

    private LabResults.Proof proof() {
        Map<ConsistencyOrAckLevel, List<Point>> pairs = new EnumMap<>(ConsistencyOrAckLevel.class);
        int compared = 0;
        int violations = 0;
        int unproven = 0;
        double stalestUnprovenMillis = 0;
        double smallestMarginMillis = Double.MAX_VALUE;
        for (CallSample read : samples) {
            if (!read.level().isRead() || !read.answered()) {
                continue;
            }
            if (read.provenMillis() == CallSample.UNPROVEN) {
                unproven++;
                stalestUnprovenMillis = Math.max(stalestUnprovenMillis, trueMillis(read));
                continue;
            }
            long trueNanos = trueNanos(read);
            compared++;
            violations += trueNanos > nanos(read.provenMillis()) ? 1 : 0;
            smallestMarginMillis = Math.min(smallestMarginMillis, read.provenMillis() - trueNanos / 1e6);
            pairs.computeIfAbsent(read.level(), none -> new ArrayList<>())
                    .add(new Point(trueNanos / 1e6, read.provenMillis()));
        }
        return new LabResults.Proof(
                compared, violations, unproven, stalestUnprovenMillis, compared == 0 ? 0 : smallestMarginMillis, pairs);
    }

    /** Returns the longest time in which the members that the fault did not hit acknowledged no quorum write. */
    private Optional<Double> standstill(InjectedFault.Kind kind) {
        return fault(kind).map(fault -> {
            long[] acknowledged = of(ConsistencyOrAckLevel.QUORUM).stream()
                    .filter(sample -> sample.answered() && sample.node() != fault.node())
                    .mapToLong(CallSample::endedNanos)
                    .filter(nanos -> nanos > fault.beganNanos() - AFTERMATH_NANOS && nanos < fault.endedNanos())
                    .sorted()
                    .toArray();
            long longest = 0;
            long last = acknowledged.length == 0 ? fault.beganNanos() : acknowledged[0];
            for (long next : acknowledged) {
                longest = Math.max(longest, next - last);
                last = next;
            }
            return Math.max(longest, fault.endedNanos() - last) / 1e6;
        });
    }
}
