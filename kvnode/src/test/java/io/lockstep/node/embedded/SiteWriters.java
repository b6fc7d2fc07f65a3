package io.lockstep.node.embedded;

import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that write all the time, at the site that accepts it, and note what was acknowledged. */
final class SiteWriters implements AutoCloseable {
    private static final int WRITERS = 4;

    private final List<EmbeddedCluster> sites;
    private final List<Thread> threads = new ArrayList<>();
    private final Map<Long, String> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong longestGapNanos = new AtomicLong();
    private volatile boolean stopped;

    SiteWriters(List<EmbeddedCluster> sites) {
        this.sites = sites;
        for (int writer = 0; writer < WRITERS; writer++) {
            String key = "writer-" + writer;
            Thread thread = new Thread(() -> write(key), key);
            thread.start();
            threads.add(thread);
        }
    }

    private void write(String key) {
        int site = 0;
        for (int count = 0; !stopped; count++) {
            String value = key + "=" + count;
            try {
                long revision = Calls.put(sites.get(site).channel(0), key, value);
                acknowledged.put(revision, value);
                long now = System.nanoTime();
                longestGapNanos.accumulateAndGet(now - lastNanos.getAndSet(now), Math::max);
            } catch (StatusRuntimeException e) {
                site = (site + 1) % sites.size(); // A lost response leaves a write that nobody relies on.
            }
        }
    }

    /** By their revisions. */
    Map<Long, String> acknowledged() {
        return acknowledged;
    }

    /** How long there was no acknowledged write, at most. */
    long longestGapMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestGapNanos.get());
    }

    @Override
    public void close() {
        stopped = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
