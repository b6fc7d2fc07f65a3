package io.lockstep.lab;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The raw observations of a run.
 *
 * @param originNanos the start of the time line; earlier calls only warmed the servers up
 * @param samples all calls, in the order in which they ended
 * @param found for each write setting, the keys that a linearizable read found after the last fault; a setting is
 *     absent if that read failed
 * @param latestNanos the longest delay with which the lab itself sent a call
 */
record Evidence(
        long originNanos,
        long endedNanos,
        List<Fault> faults,
        List<Sample> samples,
        Map<Setting, Set<String>> found,
        long latestNanos) {

    Evidence {
        faults = List.copyOf(faults);
        samples = List.copyOf(samples);
        found = Map.copyOf(found);
    }

    double seconds(long nanos) {
        return (nanos - originNanos) / 1e9;
    }
}
