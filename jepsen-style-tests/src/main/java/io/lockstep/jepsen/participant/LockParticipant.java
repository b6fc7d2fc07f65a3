package io.lockstep.jepsen.participant;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.lockstep.harness.process.BackgroundThreadGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Runs several holders that compete for a few locks. */
public final class LockParticipant implements Participant {
    private static final int LOCKS = 2;
    private static final int HOLDERS_PER_LOCK = 3;

    private final List<ManagedChannel> channels;
    private final List<LockHolder> holders = new ArrayList<>();
    private final BackgroundThreadGroup background = new BackgroundThreadGroup();

    /**
     * @param hosts the members' hosts, in order
     * @param prefix the prefix of the locks' keys and of the protected keys
     */
    public LockParticipant(List<String> hosts, int port, String prefix, long seed) {
        this.channels = WatchParticipant.connect(hosts, port);
        List<Channel> members = List.copyOf(channels);
        SplittableRandom random = new SplittableRandom(seed);
        for (int number = 0; number < LOCKS * HOLDERS_PER_LOCK; number++) {
            String lock = prefix + "lock-" + number % LOCKS;
            holders.add(new LockHolder(lock, protectedBy(lock), members, background::isWorking, random.split()));
            background.start("lock-holder-" + number, holders.get(number));
        }
    }

    static String protectedBy(String lock) {
        return lock + ".protected";
    }

    @Override
    public void settle(Duration timeout) {
        background.join(System.nanoTime() + timeout.toNanos());
    }

    @Override
    public ParticipantHistory history() {
        List<LockHold> holds =
                holders.stream().flatMap(holder -> holder.holds().stream()).toList();
        return new ParticipantHistory(ParticipantHistory.Kind.LOCKS, List.of(), List.of(), holds);
    }

    @Override
    public void close() {
        background.stop();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
