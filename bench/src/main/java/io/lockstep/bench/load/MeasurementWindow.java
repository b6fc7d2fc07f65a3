package io.lockstep.bench.load;

import io.grpc.Status;
import io.lockstep.proto.failure.ExceptionMessages;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * The latencies and errors of the calls that started in one period. Event loops write them; they are read after the
 * load has stopped.
 */
final class MeasurementWindow {
    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int SIGNIFICANT_DIGITS = 3;

    private final Recorder latencyNanos = new Recorder(LONGEST_NANOS, SIGNIFICANT_DIGITS);
    /** The number of failed calls for each status code. */
    private final Map<Status.Code, LongAdder> errors = new ConcurrentHashMap<>();

    private final AtomicReference<@Nullable Status> firstError = new AtomicReference<>();

    void record(long nanos, Status status) {
        if (status.isOk()) {
            latencyNanos.recordValue(Math.min(Math.max(0, nanos), LONGEST_NANOS));
        } else {
            errors.computeIfAbsent(status.getCode(), code -> new LongAdder()).increment();
            firstError.compareAndSet(null, status);
        }
    }

    Histogram latencies() {
        return latencyNanos.getIntervalHistogram();
    }

    /** Says why the first failed call failed; null if none did. */
    @Nullable
    String firstError() {
        Status status = firstError.get();
        return status == null ? null : describe(status);
    }

    /** Leaves out the list of netty's handlers, which gRPC puts on a second line. */
    static String describe(Status failure) {
        return ExceptionMessages.of(failure.asException()).replaceAll("\\sChannel Pipeline: \\[[^]]*]", "");
    }

    Map<String, Long> errors() {
        Map<String, Long> counts = new TreeMap<>();
        errors.forEach((code, count) -> counts.put(code.name(), count.sum()));
        return counts;
    }
}
