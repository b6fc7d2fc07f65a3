package io.lockstep.lab;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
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
record Observations(
        long originNanos,
        long endedNanos,
        List<InjectedFault> faults,
        List<CallSample> samples,
        Map<ConsistencyOrAckLevel, Set<String>> found,
        long latestNanos) {

    Observations {
        faults = List.copyOf(faults);
        samples = List.copyOf(samples);
        found = Map.copyOf(found);
    }

    double seconds(long nanos) {
        return (nanos - originNanos) / 1e9;
    }

    /** Writes every call as a line of CSV, so that the figures can be recomputed. */
    void writeCsv(Path file) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            out.write(
                    "setting,member,sequence,sent_s,ended_s,result,asked_revision,revision,proven_ms,served,missing\n");
            for (CallSample sample : samples) {
                out.write(String.format(
                        Locale.ROOT,
                        "%s,n%d,%d,%.6f,%.6f,%s,%d,%d,%s,%s,%d%n",
                        sample.level().id(),
                        sample.node(),
                        sample.sequence(),
                        seconds(sample.sentNanos()),
                        seconds(sample.endedNanos()),
                        sample.result(),
                        sample.askedRevision(),
                        sample.revision(),
                        sample.provenMillis() == CallSample.UNPROVEN ? "" : sample.provenMillis(),
                        sample.served(),
                        sample.missing()));
            }
        }
    }
}
