package io.lockstep.node.worst;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterators;
import com.google.common.io.Closer;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.KvNode;
import io.lockstep.node.Main;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.datadir.backup.CheckpointBackup;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.auth.SimpleTokens;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.state.apply.ApplyListener;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.StateConfig;
import io.lockstep.node.state.apply.StateLimits;
import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.lease.LeaseListener;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Command.CommandCase;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.Origin;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.function.Executable;
import picocli.CommandLine;

/**
 * The real state of a member, with its clock of leases and its tokens, but without Raft and the network. Its clock
 * stands still, so no time limit cuts a command short. Its background tasks run between commands.
 */
final class SmallestMember implements AutoCloseable {
    static final long TERM = 1;
    static final long WALL_MILLIS = 1_700_000_000_000L;

    private static final long MEMBER_ID = 1;
    private static final int WRITES_PER_ENTRY = 1_000;
    private static final RangeRequest COUNT = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .setCountOnly(true)
            .build();

    final Path directory;
    final Set<CommandCase> measuredKinds = EnumSet.noneOf(CommandCase.class);

    private final MemoryPeaks peaks;
    private final Queue<Runnable> background = new ConcurrentLinkedQueue<>();
    private final List<KvException> refusals = new ArrayList<>();
    private final Closer started = Closer.create();
    private ReplicatedState state;
    private long bootId;

    SmallestMember(Path directory, MemoryPeaks peaks) {
        this.directory = directory;
        this.peaks = peaks;
        open();
    }

    private void open() {
        StateLimits real = StateLimits.defaults();
        StateLimits limits = new StateLimits(
                new StateLimits.Batch(
                        real.batch().bytes(),
                        real.batch().commands(),
                        Sizes.BOUND_BYTES,
                        Sizes.scaled(real.batch().pieceBytes())),
                real.flush(),
                real.memory(),
                real.maintenance());
        List<MemberRecord> members = List.of(
                MemberRecord.newBuilder().setMemberId(MEMBER_ID).setName("a").build());
        StateConfig config = new StateConfig(directory.resolve("state"), 1, MEMBER_ID, ++bootId, members, limits);
        state = ReplicatedState.open(config, new Listener(), () -> 0, background::add);
    }

    private void crash() {
        if (state != null) {
            state.abandon();
            state = null;
            background.clear();
        }
    }

    ReplicatedState state() {
        return state;
    }

    <T> T read(Function<ReadView, T> reading) {
        try (ReadView view = state.acquireView()) {
            return reading.apply(view);
        }
    }

    long keys() {
        return read(view -> view.range(COUNT).count());
    }

    static long keys(KvNode node) {
        return KVGrpc.newBlockingStub(node.channel()).range(COUNT).getCount();
    }

    void fill(Shape shape, int count) {
        fill(shape, count, i -> 0);
    }

    /** Puts the keys with the numbers below {@code count}. */
    void fill(Shape shape, int count, IntUnaryOperator lease) {
        int each = Math.min(WRITES_PER_ENTRY, shape.countIn(Sizes.REQUEST_BYTES));
        for (int from = 0; from < count; from += each) {
            prepare(Commands.puts(
                    from, Math.min(count, from + each), i -> shape.put(i).setLease(lease.applyAsInt(i))));
        }
    }

    void prepare(Command.Builder command) {
        prepare(1, i -> command);
    }

    /** Applies commands that must be accepted, without measuring them. */
    void prepare(int count, IntFunction<Command.Builder> command) {
        Iterators.partition(IntStream.range(0, count).mapToObj(command).iterator(), WRITES_PER_ENTRY)
                .forEachRemaining(commands -> {
                    apply(state.appliedIndex() + 1, entry(commands));
                    assertThat(refusals).isEmpty();
                    runBackground();
                });
    }

    void runBackground() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }

    void accepts(String step, Command.Builder command) throws Throwable {
        assertThat(applyAndReplay(step, command)).isEmpty();
    }

    /** The command must change keys, but its response may be too large for this member. */
    void executes(String step, Command.Builder command) throws Throwable {
        long before = state.revision();
        assertThat(applyAndReplay(step, command))
                .allMatch(refusal ->
                        refusal.error() == KvError.ANSWER_LOST || refusal.error() == KvError.PREVIOUS_VALUES_LOST);
        assertThat(state.revision()).isEqualTo(before + 1);
    }

    void rejects(String step, Command.Builder command, KvError error) throws Throwable {
        long before = keys();
        assertThat(applyAndReplay(step, command)).map(KvException::error).containsExactly(error);
        assertThat(keys()).isEqualTo(before);
    }

    /** Measures a command on the member that answers it, and again when a start replays it after a crash. */
    private List<KvException> applyAndReplay(String step, Command.Builder command) throws Throwable {
        CommandCase kind = Commands.kindOf(command);
        measuredKinds.add(kind);
        byte[] entry = entry(List.of(command));
        long index = state.appliedIndex() + 1;
        Path before = directory.resolve("state/db-" + 1_000 * bootId);
        state.checkpoint(before);
        peaks.beginRow(kind + ": " + step);
        peaks.measure(() -> apply(index, entry));
        List<KvException> outcome = List.copyOf(refusals);
        List<Object> applied = summary();
        crash();
        // A flush may have saved the command, so make sure that the crash loses it.
        Files.writeString(before.resolveSibling("CURRENT"), before.getFileName().toString());
        peaks.measure(() -> {
            open();
            assertThat(state.appliedIndex()).isLessThan(index);
            apply(index, entry);
        });
        assertThat(summary()).as("the state after the replay").isEqualTo(applied);
        return outcome;
    }

    private List<Object> summary() {
        return read(view -> List.of(
                view.appliedIndex(),
                view.revision(),
                keys(),
                view.site(),
                view.shares(),
                view.permissions().revision(),
                state.deduplication()));
    }

    /** Measures a job. */
    void measure(String step, Executable job) throws Throwable {
        peaks.beginRow(step);
        peaks.measure(job);
    }

    /** Encodes the commands, and clears them to release their memory. */
    private byte[] entry(List<Command.Builder> commands) {
        CommandBatch.Builder batch = CommandBatch.newBuilder()
                .setFeatureLevel(FeatureLevel.SUPPORTED)
                .setTimeMillis(WALL_MILLIS);
        for (Command.Builder command : commands) {
            batch.addCommands(command.setProposerWallMillis(Math.max(WALL_MILLIS, command.getProposerWallMillis()))
                    .setOrigin(Origin.newBuilder().setMemberId(MEMBER_ID).setBootId(bootId)));
            command.clear();
        }
        return Bytes.concat(new byte[] {1}, batch.build().toByteArray());
    }

    private void apply(long index, byte[] entry) {
        refusals.clear();
        state.apply(index, TERM, ByteBuffer.wrap(entry));
        state.endOfBatch();
    }

    /** Writes a backup, and closes the state. */
    void backUp() throws IOException {
        Path checkpoint = directory.resolve("checkpoint");
        BackupManifest manifest =
                CheckpointBackup.manifest(state.freeze(checkpoint), checkpoint).build();
        try (OutputStream file = Files.newOutputStream(directory.resolve("backup"))) {
            CheckpointBackup.write(checkpoint, manifest, file);
        }
        crash();
    }

    BackupManifest restore(String name, String peerUrl) throws IOException {
        return new BackupRestorer(
                        name,
                        directory.resolve(name),
                        Map.of(name, HostPort.parse("peer", peerUrl)),
                        name,
                        0,
                        false,
                        false)
                .from(directory.resolve("backup"));
    }

    /** Starts a whole node in this JVM. It takes over the prepared state, unless another site has done so. */
    KvNode startNode(String... flags) throws IOException {
        String[] all = Stream.concat(nodeFlags("node", freeUrl()).stream(), Stream.of(flags))
                .toArray(String[]::new);
        KvNode node =
                KvNode.start(CommandLine.populateCommand(new NodeFlags(), all).toConfig());
        started.register(node::close);
        eventually().until(node::isLeader);
        return node;
    }

    /** Starts another site with the prepared state, in a process with ample memory. Returns its client URL at once. */
    String startOtherSite() throws IOException {
        String url = freeUrl();
        Process site = MemberProcess.java(
                        List.of("-Xmx1g", "-XX:TieredStopAtLevel=1"), Main.class, nodeFlags("other", url))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("other.log").toFile())
                .start();
        started.register(() -> site.destroyForcibly().onExit().join());
        return url;
    }

    private List<String> nodeFlags(String name, String clientUrl) throws IOException {
        String peerUrl = freeUrl();
        if (state != null) {
            backUp();
            restore(name, peerUrl);
        }
        return List.of(
                "--name=" + name,
                "--data-dir=" + directory.resolve(name),
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--initial-cluster=" + name + "=" + peerUrl,
                "--initial-cluster-token=" + name);
    }

    private static String freeUrl() {
        return "http://127.0.0.1:" + TestPortAllocator.take();
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(5))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreException(StatusRuntimeException.class);
    }

    @Override
    public void close() throws IOException {
        started.close();
        crash();
        DurableFiles.delete(directory);
    }

    private final class Listener implements ApplyListener {
        private final LeaseClock leases = new LeaseClock(() -> 0);
        private final SimpleTokens tokens = new SimpleTokens(
                Duration.ofMinutes(5), () -> 0, () -> new MemberHeaps(MemberHeaps.Heap.assumed(""), List.of()));

        @Override
        public LeaseListener leases() {
            return leases;
        }

        @Override
        public void onAuthEvents(List<AuthEvent> events) {
            events.forEach(tokens::onEvent);
        }

        @Override
        public void onResults(List<CommandResult> results) {
            peaks.sampleHeap();
            for (CommandResult result : results) {
                Optional.ofNullable(result.refusal()).ifPresent(refusals::add);
                result.delivered().run();
            }
        }

        @Override
        public void onViewPublished(ReadView view) {}

        @Override
        public void onStateReplaced(long appliedIndex) {}
    }
}
