package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.ProposalListener;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.CommandOrBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A log with one proposer that behaves as badly as Raft allows: entries of a lost leader are kept or dropped by chance. */
final class FakeLog implements ReplicatedLog, FeatureLevelGate {
    private final List<Entry> uncommitted = new ArrayList<>();
    private final List<Long> appliedCounters = new ArrayList<>();
    private final Random random;
    final AtomicInteger announced = new AtomicInteger();
    final List<ForwardRequest> forwarded = new CopyOnWriteArrayList<>();
    /** What the entries say that they demand. */
    final List<Integer> featureLevels = new CopyOnWriteArrayList<>();

    volatile ClusterFeatureLevel cluster = new ClusterFeatureLevel(1, List.of());
    volatile int bootstrapLevel;
    volatile boolean inLongCommand;
    private volatile CompletableFuture<ByteString> leaderResponse;
    /** The responses to the next queries. Later ones fail. */
    final Queue<Function<ByteString, CompletableFuture<ByteString>>> queryAnswers = new ConcurrentLinkedQueue<>();

    private Proposer proposer;
    private long term = 1;
    private boolean leading = true;
    private boolean known = true;
    private boolean holding;
    private int refusals;
    private boolean breaking;

    FakeLog(long seed) {
        random = new Random(seed);
    }

    private record Entry(long term, List<Command> commands, ProposalListener outcome) {}

    void serve(Proposer proposer) {
        this.proposer = proposer;
    }

    @Override
    public synchronized RaftLeadership leadership() {
        return new RaftLeadership(known ? 1 : 0, term, known && leading);
    }

    @Override
    public synchronized void propose(ByteBuffer entry, long expectedTerm, ProposalListener outcome) {
        if (breaking) {
            breaking = false;
            throw new IllegalStateException("a mistake of the log");
        }
        if (!leading || expectedTerm != term || refusals-- > 0) {
            outcome.failed(new KvException.Failed(KvError.LEADER_CHANGED));
            return;
        }
        List<Command> commands = decode(entry);
        if (commands.isEmpty()) {
            announced.incrementAndGet();
            return;
        }
        uncommitted.add(new Entry(term, commands, outcome));
        if (!holding) {
            commitAll();
        }
    }

    private List<Command> decode(ByteBuffer entry) {
        try {
            if (entry.get() != ProposalBatch.ENTRY_FORMAT) {
                throw new IllegalStateException("entry of an unknown format");
            }
            CommandBatch batch = CommandBatch.parseFrom(entry);
            featureLevels.add(batch.getFeatureLevel());
            return batch.getCommandsList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<ByteString> forward(long memberId, ByteString payload, Duration timeout) {
        try {
            forwarded.add(ForwardRequest.parseFrom(payload));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return leaderResponse == null
                ? CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER))
                : leaderResponse;
    }

    @Override
    public CompletableFuture<ByteString> queryOutcome(long memberId, ByteString payload, Duration timeout) {
        return queryAnswers.isEmpty()
                ? CompletableFuture.failedFuture(new KvException.Failed(KvError.STOPPED))
                : queryAnswers.remove().apply(payload);
    }

    @Override
    public ClusterFeatureLevel cluster() {
        return cluster;
    }

    @Override
    public int bootstrapLevel() {
        return bootstrapLevel;
    }

    /** Levels that no software has: a put with a lease demands as much as the lease's id. */
    @Override
    public int neededBy(CommandOrBuilder command) {
        return Math.max(FeatureLevel.FLOOR, (int) command.getPut().getLease());
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public boolean isInLongCommand() {
        return inLongCommand;
    }

    @Override
    public boolean isShortOfCpu() {
        return false;
    }

    @Override
    public long applyLag() {
        return 0;
    }

    /** Another member leads, and answers every batch so. */
    synchronized void follow(CompletableFuture<ByteString> response) {
        leading = false;
        known = true;
        leaderResponse = response;
    }

    synchronized void hold() {
        holding = true;
    }

    synchronized void refuse(int times) {
        refusals = times;
    }

    /** The next entry makes it throw. */
    synchronized void breakOnce() {
        breaking = true;
    }

    synchronized boolean isBreaking() {
        return breaking;
    }

    synchronized void commitAll() {
        holding = false;
        for (Entry entry : uncommitted) {
            entry.outcome.committed();
            apply(entry);
        }
        uncommitted.clear();
    }

    private void apply(Entry entry) {
        List<CommandResult> results = new ArrayList<>();
        for (Command command : entry.commands) {
            long counter = command.getOrigin().getCounter();
            appliedCounters.add(counter);
            results.add(new CommandResult(
                    counter, appliedCounters.size(), entry.term, Command.getDefaultInstance(), null, () -> {}));
        }
        proposer.onApplied(results, entry.term);
    }

    synchronized void loseLeader() {
        known = false;
        leading = false;
        for (Entry entry : uncommitted) {
            entry.outcome.unknown(new KvException.Unknown(KvError.LEADER_CHANGED));
        }
    }

    /** A new term begins; a prefix of what was not committed made it into the new leader's log. */
    void electAgain() {
        electAgain(-1);
    }

    void electAgain(int surviving) {
        synchronized (this) {
            int kept = surviving >= 0 ? surviving : random.nextInt(uncommitted.size() + 1);
            uncommitted.subList(0, kept).forEach(this::apply);
            uncommitted.clear();
            term++;
            known = true;
            leading = true;
            proposer.onApplied(List.of(), term);
        }
        proposer.onLeadershipChanged();
    }

    synchronized int held() {
        return uncommitted.stream().mapToInt(e -> e.commands.size()).sum();
    }

    synchronized List<Long> applied() {
        return List.copyOf(appliedCounters);
    }
}
