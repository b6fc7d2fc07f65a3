package io.lockstep.jepsen.participant;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.harness.process.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * Runs watches of all kinds for a whole test, and short-lived ones that start in the past, the present or the future.
 * One thread drives them all.
 */
public final class WatchParticipant implements Participant {
    private static final long TICK_MILLIS = 50;
    private static final int SHORT_WATCHES = 4;
    private static final int MAX_SHORT_TICKS = 60;
    private static final int REVISIONS_BACK = 400;
    private static final int REVISIONS_AHEAD = 20;
    private static final int MAX_RESPONSE_BYTES = 64 << 20;
    private static final int DOZING_WINDOW_BYTES = 4 << 10;

    private final String prefix;
    private final String someKey;
    private final LongSupplier compactedTo;
    private final SplittableRandom random;
    private final List<Channel> members;
    private final List<ManagedChannel> channels;
    private final List<ResumingWatcher> lasting = new ArrayList<>();
    private final BackgroundThreadGroup background = new BackgroundThreadGroup();
    private volatile boolean working = true; // set by the owner, read by gRPC's threads

    /**
     * The records of the watches that have ended. The driving thread writes them, and the owner reads them afterwards.
     */
    private final List<WatchRecord> ended = new ArrayList<>();

    /**
     * @param hosts the members' hosts, in order
     * @param compactedTo returns the highest requested compact revision, or 0 if there is none
     */
    public WatchParticipant(
            List<String> hosts, int port, String prefix, String someKey, LongSupplier compactedTo, long seed) {
        this.compactedTo = compactedTo;
        this.prefix = prefix;
        this.someKey = someKey;
        this.random = new SplittableRandom(seed);
        this.channels = connect(hosts, port);
        this.members = List.copyOf(channels);
        for (int member = 0; member < hosts.size(); member++) {
            lasting.add(new ResumingWatcher(
                    "all from n" + (member + 1), WatchSpec.allBelow(prefix), members, member, 1, member != 0));
            lasting.add(new ResumingWatcher(
                    "deletes from n" + (member + 1),
                    new WatchSpec(prefix, true, false, true, true),
                    members,
                    member,
                    1,
                    false));
        }
        lasting.add(
                new ResumingWatcher("one key", new WatchSpec(someKey, false, true, true, false), members, 0, 0, true));
        lasting.add(new ResumingWatcher("puts", new WatchSpec(prefix, true, true, false, false), members, 1, 0, true));
        lasting.add(new ResumingWatcher(
                "slow consumer", WatchSpec.allBelow(prefix), dozing(hosts, port), hosts.size() - 1, 0, true));
        background.start("watchers", this::drive);
    }

    /**
     * Opens separate connections with small buffers for the slow watch, which would otherwise block the other watches.
     */
    private List<Channel> dozing(List<String> hosts, int port) {
        List<Channel> dozing = new ArrayList<>();
        for (String host : hosts) {
            ManagedChannel channel = connection(host, port)
                    .flowControlWindow(DOZING_WINDOW_BYTES)
                    .build();
            channels.add(channel);
            dozing.add(ClientInterceptors.intercept(channel, new SlowConsumerInterceptor(() -> working)));
        }
        return dozing;
    }

    static List<ManagedChannel> connect(List<String> hosts, int port) {
        List<ManagedChannel> channels = new ArrayList<>();
        for (String host : hosts) {
            channels.add(connection(host, port).build());
        }
        return channels;
    }

    private static NettyChannelBuilder connection(String host, int port) {
        return NettyChannelBuilder.forAddress(host, port)
                .usePlaintext()
                .disableRetry()
                .maxInboundMessageSize(MAX_RESPONSE_BYTES);
    }

    private void drive() {
        List<ShortLived> shorts = new ArrayList<>();
        while (background.isWorking()) {
            Wait.millis(TICK_MILLIS);
            lasting.forEach(ResumingWatcher::tick);
            while (shorts.size() < SHORT_WATCHES) {
                shorts.add(newShort());
            }
            for (ShortLived each : List.copyOf(shorts)) {
                each.watcher.tick();
                if (--each.ticksLeft == 0) {
                    ended.add(each.watcher.close(0));
                    shorts.remove(each);
                }
            }
        }
        shorts.forEach(each -> ended.add(each.watcher.close(0)));
    }

    private static final class ShortLived {
        private final ResumingWatcher watcher;
        private int ticksLeft;

        ShortLived(ResumingWatcher watcher, int ticks) {
            this.watcher = watcher;
            this.ticksLeft = ticks;
        }
    }

    private ShortLived newShort() {
        long newest = lasting.stream().mapToLong(ResumingWatcher::next).max().orElse(1) - 1;
        long kept = compactedTo.getAsLong();
        long from = switch (random.nextInt(kept > 0 ? 5 : 4)) {
            case 0 -> 0;
            case 4 -> kept; // the compact revision: servers have had bugs there
            case 1 -> newest + 1 + random.nextInt(REVISIONS_AHEAD);
            default -> Math.max(1, newest - random.nextInt(REVISIONS_BACK));
        };
        WatchSpec spec =
                random.nextInt(3) == 0 ? new WatchSpec(someKey, false, true, true, true) : WatchSpec.allBelow(prefix);
        int member = random.nextInt(members.size());
        ResumingWatcher watcher = new ResumingWatcher(
                "short-lived watch " + ended.size() + " from revision " + from + " at n" + (member + 1),
                spec,
                members,
                member,
                from,
                random.nextBoolean());
        return new ShortLived(watcher, 4 + random.nextInt(MAX_SHORT_TICKS));
    }

    /** Waits until each long-lived watch has reached the last revision. The checker reports any that has not. */
    @Override
    public void awaitEnd(long lastRevision, Duration timeout) {
        working = false;
        awaitRevision(lasting, lastRevision, timeout);
        background.join(System.nanoTime() + timeout.toNanos());
        lasting.forEach(watcher -> ended.add(watcher.close(lastRevision)));
    }

    /** Progress notifications bring every watch to the last revision, even if its keys did not change. */
    static void awaitRevision(List<ResumingWatcher> watchers, long lastRevision, Duration timeout) {
        Wait.until(timeout, TICK_MILLIS, () -> watchers.stream().allMatch(watcher -> watcher.next() > lastRevision));
    }

    @Override
    public ParticipantHistory history() {
        return new ParticipantHistory(ParticipantHistory.Kind.WATCHES, ended, List.of(), List.of());
    }

    @Override
    public void close() {
        working = false;
        background.stop();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
