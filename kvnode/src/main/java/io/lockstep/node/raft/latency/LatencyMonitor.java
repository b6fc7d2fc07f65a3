package io.lockstep.node.raft.latency;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.log.GuardedLogStorage;
import io.lockstep.node.raft.timing.CpuPressure;
import io.lockstep.proto.peer.LatencyReport;
import io.lockstep.proto.peer.LatencyRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other voters for their latency measurements once a second, and responds to the same request from them. One
 * such exchange with all voters is called a round. The monitor passes each round to {@link LatencySamples}, and then
 * consults {@link SlowLeaderRule}. The Raft group's watchdog thread calls {@link #tick}.
 */
public final class LatencyMonitor {
    private static final String KIND = "latency";
    private static final String PIN_KIND = "pin-leader";
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ByteString PADDING = ByteString.copyFrom(new byte[BandwidthProbes.BYTES]);

    /** What the watchdog knows of this member. */
    public record LocalState(
            GuardedLogStorage log,
            RaftLeadership leadership,
            List<Long> otherVoters,
            boolean canLead,
            long transferNanos) {}

    private record Response(long memberId, LatencyReport report, long roundTripMicros) {}

    /** This member's report, without the parts that depend on the entry in question. */
    private record Published(GuardedLogStorage log, LatencyReport report) {
        LatencyReport about(long index) {
            LatencyReport.Builder response = report.toBuilder()
                    .setDurableIndex(log.durableIndex())
                    .setCanLead(report.getCanLead() && log.durableIndex() >= index);
            log.history().syncMicros(index).ifPresent(response::setSyncMicros);
            log.history().hangingMicros(System.nanoTime()).ifPresent(response::setSyncMicros);
            return response.build();
        }
    }

    private final RaftConfig config;
    private final PeerMessenger messenger;
    private final CpuPressure cpu;
    private final LatencySamples samples;
    private final SlowLeaderRule rule;
    private final LatencyLog log;

    /** Set by the threads that serve clients and peers, cleared by the watchdog. */
    private final AtomicBoolean pinRequested = new AtomicBoolean();

    /** Written by the watchdog, read by the event loops of the peer port. */
    private volatile @Nullable Published published;

    /** Written by the watchdog, read by the threads that serve clients. */
    private volatile List<SlowPart> slowParts = List.of();

    /** Written by the watchdog, read by the node's clock. */
    private volatile int reachableVoters;

    /** The reports of the last round. Written by the watchdog, read by the threads that hand over leadership. */
    private volatile Map<Long, LatencyReport> newestReports = Map.of();

    private List<CompletableFuture<Optional<Response>>> responses = List.of();
    private LatencyReport ownReport = LatencyReport.getDefaultInstance();
    private long roundNanos = System.nanoTime();
    private long roundLogBytes;
    private long roundIndex;
    private long sampledIndex;
    private Optional<SlowLeaderRule.Handover> handover = Optional.empty();
    private long judgedTerm;

    public LatencyMonitor(RaftConfig config, PeerMessenger messenger, CpuPressure cpu, Executor logWriter) {
        this.cpu = cpu;
        this.config = config;
        this.messenger = messenger;
        this.samples = new LatencySamples(config.me().memberId());
        this.rule = new SlowLeaderRule(samples);
        this.log = new LatencyLog(logWriter);
        messenger.handle(KIND, (from, payload) -> answer(payload));
        messenger.handle(PIN_KIND, (from, payload) -> {
            pinRequested.set(true);
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        });
    }

    /** The slow disks and links of the voters and of this member. Any thread. */
    public List<SlowPart> slowParts() {
        return slowParts;
    }

    /** How many other voters answered in the last round. Any thread. */
    public int reachableVoters() {
        return reachableVoters;
    }

    /** Whether a voter reported in the last round that it is healthy and up to date. Any thread. */
    public boolean canLead(long memberId) {
        return LatencySamples.reportOf(memberId, newestReports).getCanLead();
    }

    /** The voters that a voter reached, according to the last round. Any thread. */
    public Set<Long> linksOf(long memberId) {
        return LatencySamples.reportOf(memberId, newestReports).getLinksMap().keySet();
    }

    /**
     * Notifies a member that an operator wants it to be the leader, so that it keeps the leadership for that term even
     * if it is slow. Any thread may call this.
     */
    public void pinLeader(long memberId) {
        if (memberId == config.me().memberId()) {
            pinRequested.set(true);
        } else {
            messenger.call(memberId, PIN_KIND, ByteString.EMPTY, TIMEOUT);
        }
    }

    /** Returns the voter that would be a much faster leader in this term, if the last round has found one. */
    public Optional<Long> fasterVoter(long term) {
        return term == judgedTerm && !pinRequested.get()
                ? handover.map(SlowLeaderRule.Handover::memberId)
                : Optional.empty();
    }

    /** Records that leadership goes to the {@link #fasterVoter}. */
    public void onHandover() {
        rule.onHandover(judgedTerm, System.nanoTime());
        handover.ifPresent(log::onHandover);
    }

    public void tick(Supplier<LocalState> state) {
        long nowNanos = System.nanoTime();
        if (nowNanos - roundNanos < ROUND_NANOS || !responses.stream().allMatch(CompletableFuture::isDone)) {
            return;
        }
        LocalState local = state.get();
        samples.add(endRound(local, nowNanos));
        slowParts = samples.slowParts();
        log.onRound(slowParts, nowNanos);
        handover = judge(local, nowNanos);
        judgedTerm = local.leadership().term();
        if (rule.isPinned(local.leadership())
                && slowParts.stream()
                        .anyMatch(part -> part.memberId() == config.me().memberId())) {
            log.onPinned(local.leadership().term());
        }
        beginRound(local, nowNanos);
    }

    private Optional<SlowLeaderRule.Handover> judge(LocalState local, long nowNanos) {
        if (pinRequested.getAndSet(false)) {
            rule.pin(nowNanos);
        }
        return config.timing().slowLeaderHandover()
                ? rule.judge(local.leadership(), local.otherVoters().size() + 1, nowNanos)
                : Optional.empty();
    }

    private LatencyRound endRound(LocalState local, long nowNanos) {
        Map<Long, LatencyReport> reports = new HashMap<>(Map.of(config.me().memberId(), ownReport));
        Map<Long, Long> roundTrips = new HashMap<>();
        Map<Long, Integer> cpuWaits = new HashMap<>();
        responses.stream().flatMap(response -> response.join().stream()).forEach(response -> {
            reports.put(response.memberId(), response.report());
            roundTrips.put(response.memberId(), response.roundTripMicros());
            cpuWaits.put(response.memberId(), response.report().getCpuWaitPercent());
        });
        reachableVoters = roundTrips.size();
        newestReports = Map.copyOf(reports);
        cpu.onReports(cpuWaits);
        return new LatencyRound(
                nowNanos, reports, roundTrips, local.log().history().bytes() - roundLogBytes, local.transferNanos());
    }

    /**
     * Begins a round. It asks about the entry that was the newest one round ago, so that the other members have had
     * time to sync that entry.
     */
    private void beginRound(LocalState local, long nowNanos) {
        boolean hangs = local.log().history().hangingMicros(nowNanos).isPresent();
        long index = roundIndex == sampledIndex && !hangs ? 0 : roundIndex;
        sampledIndex = roundIndex;
        roundIndex = local.log().durableIndex();
        roundLogBytes = local.log().history().bytes();
        roundNanos = nowNanos;
        Published own = new Published(
                local.log(),
                samples.ownFigures()
                        .setName(config.name())
                        .setCpuWaitPercent(cpu.percent())
                        .setCanLead(local.canLead())
                        .setHasHandedOver(rule.hasHandedOver(nowNanos))
                        .build());
        published = own;
        ownReport = own.about(index);
        ByteString request = LatencyRequest.newBuilder()
                .setIndex(index)
                .setPadding(PADDING.substring(0, samples.paddingBytes()))
                .build()
                .toByteString();
        responses =
                local.otherVoters().stream().map(voter -> ask(voter, request)).toList();
    }

    private CompletableFuture<Optional<Response>> ask(long voter, ByteString request) {
        long sentNanos = System.nanoTime();
        return messenger.call(voter, KIND, request, TIMEOUT).handle((payload, failure) -> {
            long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sentNanos);
            return reportIn(payload, failure).map(report -> new Response(voter, report, micros));
        });
    }

    private static Optional<LatencyReport> reportIn(ByteString payload, @Nullable Throwable failure) {
        if (failure != null) {
            return Optional.empty();
        }
        try {
            return Optional.of(LatencyReport.parseFrom(payload));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    private CompletableFuture<ByteString> answer(ByteString request) {
        Published own = published;
        try {
            long index = LatencyRequest.parseFrom(request).getIndex();
            LatencyReport report = own == null
                    ? LatencyReport.newBuilder().setName(config.name()).build()
                    : own.about(index);
            // A member that has just started is the busiest, so this figure does not wait for its first round.
            return CompletableFuture.completedFuture(
                    report.toBuilder().setCpuWaitPercent(cpu.percent()).build().toByteString());
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
