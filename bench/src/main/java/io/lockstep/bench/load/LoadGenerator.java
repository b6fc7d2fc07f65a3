package io.lockstep.bench.load;

import com.sun.management.OperatingSystemMXBean;
import io.lockstep.node.error.KvError;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;

/** Runs loads over the given connections, one load at a time. The calling thread blocks meanwhile. */
public final class LoadGenerator {
    private static final int PRELOAD_OUTSTANDING = 8;
    /** The number of keys in one transaction of the preload, below etcd's limit of 128. */
    private static final int PRELOAD_KEYS = 100;

    private static final int PRELOAD_BYTES = 512 << 10;
    private static final int PRELOAD_RETRIES = 20;
    private static final List<String> BUSY = List.of(KvError.TOO_MANY_REQUESTS.text(), KvError.TIMEOUT.text());

    private final LoadClient client;
    /** Incremented by gRPC's threads, and read by the caller's thread. */
    private final AtomicInteger repeated = new AtomicInteger();

    public LoadGenerator(LoadClient client) {
        this.client = client;
    }

    /**
     * Puts every key once, so that reads find it.
     *
     * @throws LoadFailedException if a write fails, or none completes for 30 s
     */
    public void preload(LoadSpec spec) throws InterruptedException {
        preload(spec, 0);
    }

    /** Writes the keys of several loads, each set of keys once. */
    public void preload(List<LoadSpec> loads) throws InterruptedException {
        Set<LoadSpec.KeySpec> written = new HashSet<>();
        for (LoadSpec load : loads) {
            if (written.add(load.keys())) {
                preload(load);
            }
        }
    }

    /** Like {@link #preload(LoadSpec)}, but starts at the key with this number. */
    public void preload(LoadSpec spec, int from) throws InterruptedException {
        OperationSource source = OperationSource.of(spec, 1).get(0);
        BoundedCallBatch batch = new BoundedCallBatch("writing the keys before the load", PRELOAD_OUTSTANDING);
        int count = spec.keys().count();
        int step = Math.max(
                1,
                Math.min(PRELOAD_KEYS, PRELOAD_BYTES / Math.max(1, spec.keys().valueBytes())));
        for (int key = from; key < count; key += step) {
            startWithRetries(source.puts(key, Math.min(key + step, count)), PRELOAD_RETRIES, batch.next());
        }
        batch.await();
    }

    /** Returns how often a preload has repeated a transaction. */
    public int repeatedTransactions() {
        return repeated.get();
    }

    /** Repeats an operation after a pause, if a busy server has refused it or has timed out. */
    private void startWithRetries(Operation operation, int retries, LoadClient.Completion completion) {
        client.start(operation, (response, status) -> {
            String text = String.valueOf(status.getDescription());
            if (retries > 0 && BUSY.stream().anyMatch(text::startsWith)) {
                repeated.incrementAndGet();
                CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS)
                        .execute(() -> startWithRetries(operation, retries - 1, completion));
            } else {
                completion.done(response, status);
            }
        });
    }

    /** Something that the caller's thread does, for example while a load is measured. */
    public interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** Warms up, measures, waits for the calls in flight, and returns the result. */
    public LoadResult run(LoadSpec spec) throws IOException, InterruptedException {
        return runDuring(spec, () -> TimeUnit.SECONDS.sleep(spec.seconds()));
    }

    /** Like {@link #run}, but measures for as long as {@code work} takes. */
    public LoadResult runDuring(LoadSpec spec, Work work) throws IOException, InterruptedException {
        Timed timed = measure(spec, work);
        return result(spec, timed.window(), timed.seconds(), timed.cpuSeconds());
    }

    /**
     * Runs a load for a time that may be below a second.
     *
     * @throws LoadFailedException if a call fails, because the other calls would look better than the system is
     */
    public RunLatencies turn(LoadSpec spec, Duration length) throws IOException, InterruptedException {
        Timed timed = measure(spec, () -> TimeUnit.NANOSECONDS.sleep(length.toNanos()));
        if (timed.window().firstError() != null) {
            throw new LoadFailedException("a call has failed: " + timed.window().firstError());
        }
        return RunLatencies.of(timed.seconds(), timed.window().latencies());
    }

    private record Timed(MeasurementWindow window, double seconds, double cpuSeconds) {}

    private Timed measure(LoadSpec spec, Work work) throws IOException, InterruptedException {
        LoadLoop loop = spec.ratePerSecond() == 0
                ? new ClosedLoop(client, OperationSource.of(spec, spec.clients()))
                : new OpenLoop(client, OperationSource.of(spec, 1).get(0), spec.ratePerSecond());
        MeasurementWindow measured = new MeasurementWindow();
        loop.start();
        double seconds;
        double cpuSeconds;
        try {
            TimeUnit.SECONDS.sleep(spec.warmupSeconds());
            loop.recordInto(measured);
            long begin = System.nanoTime();
            long cpuBegin = cpuNanos();
            work.run();
            loop.recordInto(new MeasurementWindow());
            seconds = (System.nanoTime() - begin) / 1e9;
            cpuSeconds = (cpuNanos() - cpuBegin) / 1e9;
        } finally {
            loop.stop();
        }
        return new Timed(measured, seconds, cpuSeconds);
    }

    private LoadResult result(LoadSpec spec, MeasurementWindow window, double seconds, double cpuSeconds) {
        Histogram latencies = window.latencies();
        return new LoadResult(
                spec.mix().label(),
                spec.ratePerSecond() == 0 ? spec.clients() : 0,
                spec.ratePerSecond(),
                client.connections(),
                seconds,
                latencies.getTotalCount(),
                latencies.getTotalCount() / seconds,
                LoadResult.Latency.of(latencies),
                window.errors(),
                window.firstError(),
                cpuSeconds);
    }

    private static long cpuNanos() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }
}
