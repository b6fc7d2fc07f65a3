package io.lockstep.bench.micro;

import io.lockstep.node.state.apply.ApplyListener;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.StateConfig;
import io.lockstep.node.state.apply.StateLimits;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A member's state with keys, in a temporary folder. Its background work runs at once on the caller's thread. */
final class DiskStateFixture implements AutoCloseable {
    static final long MEMBER = 7;
    private static final long CLUSTER = 1;
    private static final long TERM = 1;
    private static final int KEYS_PER_ENTRY = 500;

    private final Path folder;
    private final ReplicatedState state;
    private final SplittableRandom random = new SplittableRandom(1);
    private long index;

    DiskStateFixture(int keys) throws IOException {
        this.folder = Files.createTempDirectory("lockstep-bench");
        StateConfig config = new StateConfig(
                folder.resolve("state"),
                CLUSTER,
                MEMBER,
                1,
                List.of(MemberRecord.newBuilder()
                        .setMemberId(MEMBER)
                        .setName("bench")
                        .build()),
                StateLimits.defaults());
        this.state = ReplicatedState.open(config, ApplyListener.NONE, System::nanoTime, Runnable::run);
        this.index = state.appliedIndex();
        for (int from = 0; from < keys; from += KEYS_PER_ENTRY) {
            List<Command> puts = new ArrayList<>();
            for (int key = from; key < Math.min(keys, from + KEYS_PER_ENTRY); key++) {
                puts.add(SampleLogEntries.put(key, random));
            }
            apply(SampleLogEntries.of(puts));
        }
    }

    /** Returns a log entry with puts of different keys. */
    ByteBuffer puts(int count, int keys) {
        int first = random.nextInt(keys);
        List<Command> puts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            puts.add(SampleLogEntries.put((first + i * 7919) % keys, random));
        }
        return SampleLogEntries.of(puts);
    }

    /** Applies an entry, writes its changes and publishes them. */
    void apply(ByteBuffer entry) {
        state.apply(++index, TERM, entry);
        state.endOfBatch();
    }

    /** Returns the newest view, which the caller must close. */
    ReadView view() {
        return state.acquireView();
    }

    @Override
    public void close() throws IOException {
        state.close();
        DurableFiles.delete(folder);
    }
}
