package io.lockstep.jepsen.participant;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Runs several holders that compete for a few locks. */
public final class LockHolders implements Participant {
    private static final int LOCKS = 2;
    private static final int HOLDERS_PER_LOCK = 3;

    private final List<ManagedChannel> channels;
    private final List<LockHolder> holders = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean holding = true; // set by the owner, read by the holders' threads

    /**
     * @param hosts the members' hosts, in order
     * @param prefix the prefix of the locks' keys and of the protected keys
     */
    public LockHolders(List<String> hosts, int port, String prefix, long seed) {
        this.channels = Watchers.connect(hosts, port);
        List<Channel> members = List.copyOf(channels);
        SplittableRandom random = new SplittableRandom(seed);
        for (int number = 0; number < LOCKS * HOLDERS_PER_LOCK; number++) {
            String lock = prefix + "lock-" + number % LOCKS;
            holders.add(new LockHolder(lock, protectedBy(lock), members, () -> holding, random.split()));
            Thread thread = new Thread(holders.get(number), "lock-holder-" + number);
            thread.setDaemon(true);
            threads.add(thread);
        }
        threads.forEach(Thread::start);
    }

    static String protectedBy(String lock) {
        return lock + ".protected";
    }

    @Override
    public void settle(Duration timeout) {
        holding = false;
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Thread thread : threads) {
            try {
                thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
        }
    }

    @Override
    public void awaitEnd(long lastRevision, Duration timeout) {
        // Nothing to wait for: settle() has already ended the holders' threads.
    }

    @Override
    public Seen seen() {
        List<LockHold> holds =
                holders.stream().flatMap(holder -> holder.holds().stream()).toList();
        return new Seen(Seen.Kind.LOCKS, List.of(), List.of(), holds);
    }

    @Override
    public void close() {
        holding = false;
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
