package io.lockstep.lab;

import io.lockstep.api.ReadPath;
import io.lockstep.charts.Band;
import io.lockstep.charts.Point;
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
final class Analysis {
    /**
     * A call sent within this time after a fault counts as affected, because elections and catching up take that long.
     */
    private static final long AFTERMATH_NANOS = Duration.ofSeconds(2).toNanos();

    private static final int BINS = 60;

    /** Latencies have wider bins, because a percentile needs more samples than a count. */
    static final int BINS_PER_LATENCY = 2;

    private final Observations observed;
    private final List<Sample> samples;
    private final TrueStaleness staleness;
    private final double seconds;
    private final double binSeconds;

    private Analysis(Observations observed) {
        this.observed = observed;
        this.samples = observed.samples().stream()
                .filter(sample ->
                        sample.sentNanos() >= observed.originNanos() && sample.sentNanos() < observed.endedNanos())
                .toList();
        this.staleness = new TrueStaleness(observed.samples().stream()
                .filter(sample -> !sample.setting().isRead() && sample.answered() && sample.revision() > 0)
                .map(write -> new TrueStaleness.Write(write.revision(), write.endedNanos())));
        this.seconds = observed.seconds(observed.endedNanos());
        this.binSeconds = seconds / BINS;
    }

    static LabRun of(Observations observed, LabRun.Circumstances circumstances, LabRun.ShopFigures shop) {
        return new Analysis(observed).run(circumstances, shop);
    }

    private LabRun run(LabRun.Circumstances circumstances, LabRun.ShopFigures shop) {
        List<LabRun.Answers> answers = new ArrayList<>();
        Map<Setting, LabRun.Latency> latency = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            latency.put(setting, latency(setting));
            for (int node = 1; node <= Stage.NODES; node++) {
                answers.add(answers(node, setting));
            }
        }
        Map<Integer, LabRun.Staleness> stale = new TreeMap<>();
        for (int node = 1; node <= Stage.NODES; node++) {
            stale.put(node, staleness(node));
        }
        Map<Setting, LabRun.Losses> losses = new EnumMap<>(Setting.class);
        Setting.writes().forEach(setting -> losses.put(setting, losses(setting)));
        return new LabRun(
                circumstances,
                seconds,
                binSeconds,
                observed.faults().stream().map(this::band).toList(),
                observed.faults(),
                fault(Incident.Kind.PARTITION).map(Incident::node).orElse(0),
                share(samples.stream().filter(sample -> !hit(sample)).toList()),
                Setting.reads().stream().map(this::reads).toList(),
                Setting.writes().stream().map(this::writes).toList(),
                answers,
                latency,
                stale,
                losses,
                proof(),
                new LabRun.Standstill(standstill(Incident.Kind.PARTITION), standstill(Incident.Kind.CRASH)),
                shop);
    }

    private long trueNanos(Sample read) {
        return staleness.nanos(read.revision(), read.sentNanos());
    }

    private double trueMillis(Sample read) {
        return trueNanos(read) / 1e6;
    }

    private Band band(Incident fault) {
        return new Band(
                fault.kind().label() + ": n" + fault.node(),
                observed.seconds(fault.beganNanos()),
                observed.seconds(fault.endedNanos()));
    }

    private Optional<Incident> fault(Incident.Kind kind) {
        return observed.faults().stream().filter(each -> each.kind() == kind).findFirst();
    }

    private List<Sample> of(Setting setting) {
        return samples.stream().filter(sample -> sample.setting() == setting).toList();
    }

    private LabRun.ReadFigures reads(Setting setting) {
        List<Sample> all = of(setting);
        List<Sample> answered = all.stream().filter(Sample::answered).toList();
        List<Sample> proven = answered.stream()
                .filter(sample -> sample.provenMillis() != Sample.UNPROVEN)
                .toList();
        return new LabRun.ReadFigures(
                setting,
                share(all),
                share(inMinority(all)),
                quantiles(answered, sample -> !hit(sample)),
                quantiles(answered, this::hit),
                (int) answered.stream()
                        .filter(sample -> sample.served() != ReadPath.READ_PATH_LINEARIZABLE)
                        .count(),
                max(answered, this::trueMillis),
                max(proven, Sample::provenMillis),
                proven.stream()
                        .map(sample -> new Point(trueMillis(sample), sample.provenMillis()))
                        .max(Comparator.comparingDouble(Point::x)),
                at(
                        0.5,
                        new Quantiles(
                                proven.stream().filter(sample -> !hit(sample)).mapToDouble(Sample::provenMillis))),
                (int) answered.stream().filter(this::isBroken).count());
    }

    /** Whether the answer is staler than the read allowed, or than the answer claimed. */
    private boolean isBroken(Sample read) {
        long trueNanos = trueNanos(read);
        boolean staler = read.provenMillis() != Sample.UNPROVEN && trueNanos > nanos(read.provenMillis());
        return staler
                || switch (read.setting()) {
                    case LINEARIZABLE -> trueNanos > 0;
                    case BOUNDED -> trueNanos > nanos(Setting.BOUND_MILLIS);
                    case SESSION -> read.revision() < read.askedRevision();
                    case STALE -> false;
                    case ACCEPTED, QUORUM, ALL -> throw new IllegalArgumentException("no read: " + read);
                };
    }

    private static long nanos(long millis) {
        return millis * 1_000_000;
    }

    private LabRun.WriteFigures writes(Setting setting) {
        List<Sample> all = of(setting);
        List<Sample> acknowledged = all.stream().filter(Sample::answered).toList();
        Set<String> found = observed.found().getOrDefault(setting, Set.of());
        boolean known = observed.found().containsKey(setting);
        return new LabRun.WriteFigures(
                setting,
                share(all),
                share(inMinority(all)),
                quantiles(acknowledged, sample -> !hit(sample)),
                quantiles(acknowledged, this::hit),
                known ? count(acknowledged, sample -> !found.contains(sample.key())) : LabRun.UNKNOWN,
                known ? count(all, sample -> !sample.answered() && found.contains(sample.key())) : LabRun.UNKNOWN,
                count(acknowledged, sample -> sample.missing() > 0));
    }

    private static int count(List<Sample> some, Predicate<Sample> which) {
        return (int) some.stream().filter(which).count();
    }

    private static LabRun.Share share(List<Sample> some) {
        return new LabRun.Share(
                some.size(), (int) some.stream().filter(Sample::inTime).count());
    }

    /** Returns the calls to the partitioned member whose whole deadline lay within the partition. */
    private List<Sample> inMinority(List<Sample> some) {
        Optional<Incident> partition = fault(Incident.Kind.PARTITION);
        return some.stream()
                .filter(sample -> partition
                        .filter(fault -> sample.node() == fault.node()
                                && sample.sentNanos() >= fault.inForceNanos()
                                && sample.sentNanos() + Traffic.DEADLINE.toNanos() < fault.undoingNanos())
                        .isPresent())
                .toList();
    }

    private boolean hit(Sample sample) {
        return observed.faults().stream()
                .anyMatch(fault -> sample.endedNanos() >= fault.beganNanos()
                        && sample.sentNanos() < fault.endedNanos() + AFTERMATH_NANOS);
    }

    private static LabRun.Quantiles quantiles(List<Sample> answered, Predicate<Sample> which) {
        Quantiles millis =
                latencies(answered.stream().filter(Sample::inTime).filter(which).toList());
        return new LabRun.Quantiles(millis.count(), at(0.5, millis), at(0.99, millis));
    }

    private static double at(double share, Quantiles values) {
        return values.count() == 0 ? Double.NaN : values.at(share);
    }

    private static Quantiles latencies(List<Sample> some) {
        return new Quantiles(some.stream().mapToDouble(Sample::latencyMillis));
    }

    private static double max(List<Sample> some, ToDoubleFunction<Sample> value) {
        return some.stream().mapToDouble(value).max().orElse(Double.NaN);
    }

    /** Groups samples into bins by the time at which they were sent. */
    private Map<Integer, List<Sample>> bins(List<Sample> some, int perBin) {
        Map<Integer, List<Sample>> bins = new TreeMap<>();
        for (Sample sample : some) {
            int bin = (int) (observed.seconds(sample.sentNanos()) / (binSeconds * perBin));
            bins.computeIfAbsent(bin, none -> new ArrayList<>()).add(sample);
        }
        return bins;
    }

    private List<Point> series(List<Sample> some, int perBin, ToDoubleFunction<List<Sample>> value) {
        List<Point> points = new ArrayList<>();
        bins(some, perBin)
                .forEach((bin, inBin) ->
                        points.add(new Point((bin + 0.5) * binSeconds * perBin, value.applyAsDouble(inBin))));
        return points;
    }

    private LabRun.Answers answers(int node, Setting setting) {
        List<Sample> mine =
                of(setting).stream().filter(sample -> sample.node() == node).toList();
        return new LabRun.Answers(
                node,
                setting,
                series(mine, 1, bin -> share(bin).answered()),
                series(mine, 1, bin -> share(bin).failed()));
    }

    private LabRun.Latency latency(Setting setting) {
        List<Sample> answered = of(setting).stream().filter(Sample::inTime).toList();
        return new LabRun.Latency(
                series(answered, BINS_PER_LATENCY, bin -> latencies(bin).at(0.5)),
                series(answered, BINS_PER_LATENCY, bin -> latencies(bin).at(0.99)));
    }

    private LabRun.Staleness staleness(int node) {
        List<Sample> answered = of(Setting.STALE).stream()
                .filter(sample -> sample.node() == node && sample.answered())
                .toList();
        List<Sample> proven = answered.stream()
                .filter(sample -> sample.provenMillis() != Sample.UNPROVEN)
                .toList();
        return new LabRun.Staleness(
                series(answered, 1, bin -> max(bin, this::trueMillis)),
                series(proven, 1, bin -> max(bin, Sample::provenMillis)));
    }

    private LabRun.Losses losses(Setting setting) {
        Set<String> found = observed.found().get(setting);
        if (found == null) {
            return new LabRun.Losses(List.of(), List.of());
        }
        List<Sample> acknowledged =
                of(setting).stream().filter(Sample::answered).toList();
        return new LabRun.Losses(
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

    private LabRun.Proof proof() {
        Map<Setting, List<Point>> pairs = new EnumMap<>(Setting.class);
        int compared = 0;
        int violations = 0;
        int unproven = 0;
        double stalestUnprovenMillis = 0;
        double smallestMarginMillis = Double.MAX_VALUE;
        for (Sample read : samples) {
            if (!read.setting().isRead() || !read.answered()) {
                continue;
            }
            if (read.provenMillis() == Sample.UNPROVEN) {
                unproven++;
                stalestUnprovenMillis = Math.max(stalestUnprovenMillis, trueMillis(read));
                continue;
            }
            long trueNanos = trueNanos(read);
            compared++;
            violations += trueNanos > nanos(read.provenMillis()) ? 1 : 0;
            smallestMarginMillis = Math.min(smallestMarginMillis, read.provenMillis() - trueNanos / 1e6);
            pairs.computeIfAbsent(read.setting(), none -> new ArrayList<>())
                    .add(new Point(trueNanos / 1e6, read.provenMillis()));
        }
        return new LabRun.Proof(
                compared, violations, unproven, stalestUnprovenMillis, compared == 0 ? 0 : smallestMarginMillis, pairs);
    }

    /** Returns the longest time in which the members that the fault did not hit acknowledged no quorum write. */
    private Optional<Double> standstill(Incident.Kind kind) {
        return fault(kind).map(fault -> {
            long[] acknowledged = of(Setting.QUORUM).stream()
                    .filter(sample -> sample.answered() && sample.node() != fault.node())
                    .mapToLong(Sample::endedNanos)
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
