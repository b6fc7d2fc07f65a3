package io.lockstep.jepsen.participant;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.lockstep.harness.process.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Runs several lease holders, and one watch for each member that sees when the leased keys are deleted. */
public final class LeaseHolders implements Participant {
    private static final int HOLDERS = 8;
    private static final int FAITHFUL = 2;
    private static final long TICK_MILLIS = 20;

    private final List<ManagedChannel> channels;
    private final List<Watcher> watchers = new ArrayList<>();
    private final List<LeaseHolder> holders = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Thread driver = new Thread(this::drive, "lease-watchers");
    private volatile boolean holding = true; // set by the owner, read by the holders' threads
    private volatile boolean watching = true; // set by the owner, read by the driving thread
    private long dueTo;

    /** @param hosts the members' hosts, in order */
    public LeaseHolders(List<String> hosts, int port, String prefix, long seed) {
        this.channels = Watchers.connect(hosts, port);
        List<Channel> members = List.copyOf(channels);
        for (int member = 0; member < hosts.size(); member++) {
            String name = "leased keys from n" + (member + 1);
            watchers.add(new Watcher(name, WatchSpec.allBelow(prefix), members, member, 1, true));
        }
        SplittableRandom random = new SplittableRandom(seed);
        for (int number = 0; number < HOLDERS; number++) {
            LeaseHolder holder =
                    new LeaseHolder(number < FAITHFUL, prefix, members, this::isGone, () -> holding, random.split());
            holders.add(holder);
            threads.add(new Thread(holder, "lease-holder-" + number));
        }
        threads.add(driver);
        threads.forEach(thread -> {
            thread.setDaemon(true);
            thread.start();
        });
    }

    private boolean isGone(String key) {
        return watchers.stream().anyMatch(watcher -> watcher.sawDeletionOf(key));
    }

    private void drive() {
        while (watching) {
            Pause.millis(TICK_MILLIS);
            watchers.forEach(Watcher::tick);
        }
    }

    /** Stops taking leases, and waits until the existing ones have expired. */
    @Override
    public void settle(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        holding = false;
        threads.stream().filter(thread -> thread != driver).forEach(LeaseHolders::join);
        List<LeaseLife> lives =
                holders.stream().flatMap(holder -> holder.lives().stream()).toList();
        while (System.nanoTime() - deadline < 0 && !lives.stream().allMatch(this::isOver)) {
            Pause.millis(TICK_MILLIS);
        }
    }

    /** Returns whether all keys of a lease are gone. If their put was not acknowledged, they may never have existed. */
    private boolean isOver(LeaseLife life) {
        return life.keys().stream().allMatch(key -> isGone(key) || !(life.attached() || wasPut(key)));
    }

    private boolean wasPut(String key) {
        return watchers.stream().anyMatch(watcher -> watcher.sawPutOf(key));
    }

    private static void join(Thread thread) {
        try {
            thread.join(TimeUnit.SECONDS.toMillis(20));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void awaitEnd(long lastRevision, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (watchers.stream().anyMatch(watcher -> watcher.next() <= lastRevision)
                && System.nanoTime() - deadline < 0) {
            Pause.millis(TICK_MILLIS);
        }
        dueTo = lastRevision;
        watching = false;
        join(driver);
    }

    @Override
    public Seen seen() {
        List<WatchRecord> records =
                watchers.stream().map(watcher -> watcher.close(dueTo)).toList();
        List<LeaseLife> lives =
                holders.stream().flatMap(holder -> holder.lives().stream()).toList();
        return new Seen(Seen.Kind.LEASES, records, lives, List.of());
    }

    @Override
    public void close() {
        holding = false;
        watching = false;
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
