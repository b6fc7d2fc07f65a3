package io.lockstep.node.state.share.simulation;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.apply.ApplyListener;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.StateConfig;
import io.lockstep.node.state.apply.StateLimits;
import io.lockstep.node.state.apply.StateRestorer;
import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** A site's real state on disk, with its log. It gets the same commands as the site's {@link MemoryStore}. */
final class DiskReplica implements ApplyListener, AutoCloseable {
    static final long MEMBER = 1;
    static final long BOOT = 1;

    private static final int FEATURE_LEVEL = 3;
    private static final List<MemberRecord> FOUNDERS =
            List.of(MemberRecord.newBuilder().setMemberId(MEMBER).setName("m").build());
    private static final StateLimits LIMITS = new StateLimits(
            new StateLimits.Batch(1 << 20, 1000, 64 << 20),
            new StateLimits.Flush(64 << 20, 100_000, Duration.ofSeconds(10)),
            new StateLimits.Memory(8 << 20, 4 << 20),
            new StateLimits.Maintenance(Duration.ofSeconds(60), 8));

    private final Path home;
    private final long clusterId;
    private final List<byte[]> log = new ArrayList<>();
    private int directories;
    private Path directory;
    private ReplicatedState state;
    private CommandResult last;

    DiskReplica(Path home, long clusterId) {
        this.home = home;
        this.clusterId = clusterId;
        this.directory = nextDirectory();
        open();
    }

    private Path nextDirectory() {
        return home.resolve("state-" + directories++);
    }

    private void open() {
        StateConfig config = new StateConfig(directory, clusterId, MEMBER, BOOT, FOUNDERS, LIMITS);
        state = ReplicatedState.open(config, this, () -> 0, task -> {});
    }

    @Override
    public void onResults(List<CommandResult> results) {
        results.forEach(result -> result.delivered().run());
        last = results.get(results.size() - 1);
    }

    @Override
    public void onViewPublished(ReadView view) {}

    @Override
    public void onAuthEvents(List<AuthEvent> events) {}

    @Override
    public void onStateReplaced(long appliedIndex) {}

    CommandResult run(Command command) {
        ByteString batch = CommandBatch.newBuilder()
                .setFeatureLevel(FEATURE_LEVEL)
                .addCommands(command)
                .build()
                .toByteString();
        log.add(ByteString.copyFrom(new byte[] {1}).concat(batch).toByteArray());
        state.apply(log.size(), 1, ByteBuffer.wrap(log.get(log.size() - 1)));
        state.endOfBatch();
        return last;
    }

    /** Loses what was not flushed, and replays the log in batches of as many commands as possible. */
    void crash() {
        state.abandon();
        open();
        for (int entry = 0; entry < log.size(); entry++) {
            state.apply(entry + 1, 1, ByteBuffer.wrap(log.get(entry)));
        }
        state.endOfBatch();
    }

    Path backup() {
        Path backup = nextDirectory();
        state.freeze(backup);
        return backup;
    }

    void restore(Path backup) {
        state.abandon();
        directory = nextDirectory();
        log.clear();
        try {
            StateRestorer.make(
                    directory,
                    database -> copy(backup, database),
                    new StateRestorer.Changes(clusterId, FOUNDERS, 0, StateRestorer.Jump.COMPACTS, List.of()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        open();
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    <T> T read(Function<ReadView, T> reading) {
        try (ReadView view = state.acquireView()) {
            return reading.apply(view);
        }
    }

    Map<String, String> keys(String from, String to) {
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(MemoryStore.bytes(from))
                .setRangeEnd(MemoryStore.bytes(to))
                .build();
        Map<String, String> keys = new TreeMap<>();
        for (KeyValue key : read(view -> view.range(range).toResponse().build()).getKvsList()) {
            keys.put(key.getKey().toStringUtf8(), key.getValue().toStringUtf8());
        }
        return keys;
    }

    @Override
    public void close() {
        state.abandon();
    }
}
