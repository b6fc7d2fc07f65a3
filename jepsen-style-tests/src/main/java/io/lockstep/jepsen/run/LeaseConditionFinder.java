package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.Intervals;
import io.lockstep.jepsen.check.Intervals.Interval;
import io.lockstep.jepsen.participant.LeaseConditions;
import io.lockstep.jepsen.participant.LeaseConditions.Probe;
import io.lockstep.jepsen.run.NodeStatePoller.Sample;
import io.lockstep.jepsen.run.NodeStatePoller.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Derives the {@link LeaseConditions} of a run from what its nodes answered. It knows nothing of the faults. */
final class LeaseConditionFinder {
    /** A node was absent if it restarted, or if only the others worked for this long. */
    private static final long ABSENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A node that returns gets this long to learn the ages from a working leader: the timeout of its question. */
    private static final long LEARNING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Interval run;
    private final List<Probe> probes;
    private final List<Sample> states;
    private final boolean hasStandby;
    private final Intervals outages;

    /**
     * Both lists are in order of time.
     *
     * @param hasStandby if so, any gap in a node's responses may be a switch of sites, which starts the TTLs again
     */
    LeaseConditionFinder(Interval run, List<Probe> probes, List<Sample> states, boolean hasStandby) {
        this.run = run;
        this.probes = probes;
        this.states = states;
        this.hasStandby = hasStandby;
        this.outages = gaps(probes.stream());
    }

    /** @param keepsAges false if each new leader starts the TTLs again, as etcd's does */
    LeaseConditions find(Intervals starved, boolean keepsAges) {
        List<Long> agesLost = new ArrayList<>(keepsAges ? List.of() : elections());
        states.stream().map(Sample::node).distinct().forEach(node -> agesLost.addAll(returnsToLead(node)));
        return new LeaseConditions(outages, starved, agesLost, probes);
    }

    private Intervals gaps(Stream<Probe> answered) {
        LongStream nanos =
                LongStream.concat(answered.mapToLong(Probe::nanos), LongStream.of(run.fromNanos(), run.toNanos()));
        return Intervals.gaps(nanos.sorted().toArray(), LeaseServiceProber.MAX_GAP.toNanos());
    }

    private List<Long> elections() {
        Set<Long> terms = new HashSet<>();
        return states.stream()
                .filter(sample -> sample.state() == State.LEADS && terms.add(sample.term()))
                .map(Sample::nanos)
                .toList();
    }

    /** Returns the times at which a node returned from an absence, if it led straight afterwards. */
    private List<Long> returnsToLead(int node) {
        return gaps(probes.stream().filter(probe -> probe.node() == node)).all().stream()
                .filter(gap -> hasStandby
                        || outages.nanosOutside(gap) > ABSENCE_NANOS
                        || times(node, State.DOWN).anyMatch(gap::contains))
                .map(Interval::toNanos)
                .filter(returned -> leadsSoonAfter(node, returned))
                .toList();
    }

    private boolean leadsSoonAfter(int node, long returnedNanos) {
        return times(node, State.LEADS)
                .filter(leads -> leads >= returnedNanos)
                .limit(1)
                .anyMatch(leads -> outages.nanosOutside(new Interval(returnedNanos, leads)) < LEARNING_NANOS);
    }

    private LongStream times(int node, State state) {
        return states.stream()
                .filter(sample -> sample.node() == node && sample.state() == state)
                .mapToLong(Sample::nanos);
    }
}
