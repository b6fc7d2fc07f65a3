package io.lockstep.jepsen.nemesis;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.harness.cluster.ClientPrograms;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.ProgramCopy;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.nemesis.LeaseSurvey.LeasedKey;
import io.lockstep.proto.text.ShellQuoting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Pauses or cuts off one copy of the user's program, until its leases have expired and the others have had time to
 * take over.
 *
 * <p>Most copies only wait for a lock, and hitting those shows little. So the fault aims at a holder: the cluster knows
 * the lease of each lock, and a copy's link shows which leases it uses. If the holder has released the lock just before
 * it was hit, the fault is undone and aims again. If no holder is found, the seed chooses the copy, among
 * those with a cache if there are any.
 */
final class CopyFault implements AimedFault {
    /** The longest TTL that a fault waits for. It is the default of the sessions of etcd's Go client. */
    private static final long MAX_TTL_SECONDS = 60;

    /** How long after its TTL a lease may take to expire. */
    private static final Duration LATE_EXPIRY = Duration.ofSeconds(5);

    private static final int MAX_AIMS = 12;
    private static final long POLL_MILLIS = 250;
    private static final int MAX_NAME_CHARS = 60;

    private final int pick;
    private final ClientPrograms programs;
    private final Effect effect;
    private final ManagedChannel channel;
    private @Nullable ProgramCopy victim;
    private @Nullable LeasedKey held;
    private long hitNanos;
    private long ttlSeconds;
    private boolean keyExpired;

    private interface Effect {
        /** Turns the effect on or off, and returns whether that worked. */
        boolean set(ProgramCopy copy, boolean on);
    }

    private CopyFault(Cluster cluster, int pick, Effect effect) {
        this.pick = pick;
        this.programs = cluster.programs();
        this.effect = effect;
        this.channel = NettyChannelBuilder.forTarget(
                        cluster.clientTarget(cluster.health().leader().orElse(1)))
                .usePlaintext()
                .build();
    }

    static Fault pause(Cluster cluster, List<Integer> nodes, int pick) {
        return new CopyFault(
                cluster,
                pick,
                (copy, on) -> on ? copy.processes().pause() : copy.processes().resume());
    }

    static Fault cut(Cluster cluster, List<Integer> nodes, int pick) {
        return new CopyFault(cluster, pick, (copy, on) -> {
            copy.link().setCut(on);
            return true;
        });
    }

    @Override
    public ProblemList begin() {
        List<LeasedKey> before = List.of();
        for (int aim = 0; aim < MAX_AIMS && !programs.running().isEmpty(); aim++) {
            List<LeasedKey> holders = survey().holders();
            // Prefer a holder that was seen twice. A new one may not have begun its work.
            if (hitHolder(
                    aim < MAX_AIMS / 2
                            ? holders.stream().filter(before::contains).toList()
                            : holders)) {
                return ProblemList.NONE;
            }
            before = holders;
            Wait.millis(POLL_MILLIS);
        }
        List<ProgramCopy> withCache = programs.running().stream()
                .filter(copy -> copy.link().cachedRange().isPresent())
                .toList();
        Optional<ProgramCopy> any = choose(withCache).or(() -> choose(programs.running()));
        any.ifPresent(this::hit);
        survey();
        return ProblemList.unless(any.filter(ProgramCopy::isRunning).isPresent(), "the copy had ended");
    }

    private boolean hitHolder(List<LeasedKey> holders) {
        Optional<LeasedKey> key =
                choose(holders.stream().filter(each -> userOf(each).isPresent()).toList());
        Optional<ProgramCopy> holder = key.flatMap(this::userOf);
        if (key.isEmpty() || holder.isEmpty()) {
            return false;
        }
        hit(holder.get());
        if (survey().keys().contains(key.get()) && holder.get().isRunning()) {
            held = key.get();
            return true;
        }
        undo();
        return false;
    }

    /** Returns the only copy that uses this key's lease. */
    private Optional<ProgramCopy> userOf(LeasedKey key) {
        List<ProgramCopy> users = programs.running().stream()
                .filter(copy -> copy.link().usesLease(key.lease()))
                .toList();
        return users.size() == 1 ? Optional.of(users.get(0)) : Optional.empty();
    }

    private <T> Optional<T> choose(List<T> all) {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(pick % all.size()));
    }

    private void hit(ProgramCopy copy) {
        victim = copy;
        if (!effect.set(copy, true)) {
            throw new IllegalStateException("copy " + copy.number() + " was not stopped");
        }
        hitNanos = System.nanoTime();
    }

    private void undo() {
        if (victim != null && !effect.set(victim, false)) {
            throw new IllegalStateException("copy " + victim.number() + " was not continued");
        }
    }

    private LeaseSurvey survey() {
        LeaseSurvey survey = LeaseSurvey.read(channel);
        ttlSeconds = Math.max(ttlSeconds, survey.longestTtlSeconds());
        return survey;
    }

    @Override
    public ProblemList sustain(long millis) {
        Wait.until(
                leftOf(Duration.ofSeconds(Math.min(ttlSeconds, MAX_TTL_SECONDS))), POLL_MILLIS, this::victimHasEnded);
        keyExpired = held != null
                && Wait.until(
                        LATE_EXPIRY,
                        POLL_MILLIS,
                        () -> !LeaseSurvey.read(channel).keys().contains(held));
        Wait.until(Duration.ofMillis(millis), POLL_MILLIS, this::victimHasEnded);
        return ProblemList.NONE;
    }

    private boolean victimHasEnded() {
        return victim == null || !victim.isRunning();
    }

    @Override
    public ProblemList end() {
        channel.shutdownNow();
        undo();
        return ProblemList.NONE;
    }

    @Override
    public long hitNanos() {
        return hitNanos;
    }

    @Override
    public List<Integer> copies() {
        return victim == null ? List.of() : List.of(victim.number());
    }

    @Override
    public String detail() {
        String ttl = ttlSeconds == 0
                ? " (no leases)"
                : " (longest TTL " + ttlSeconds + " s"
                        + (ttlSeconds > MAX_TTL_SECONDS ? ", too long to wait for)" : ")");
        if (held == null) {
            return ttl;
        }
        String name = held.isOfLock() ? held.queue() : held.name();
        return (keyExpired ? " lost " : " kept ") + printable(name) + ttl;
    }

    /** Returns the start of a key, for one line of a report. */
    static String printable(String key) {
        return ShellQuoting.of(
                key.substring(0, Math.min(key.length(), MAX_NAME_CHARS)).replaceAll("[\\p{Cc}\\p{Cs}]", "?"));
    }
}
