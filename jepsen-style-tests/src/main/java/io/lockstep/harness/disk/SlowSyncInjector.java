package io.lockstep.harness.disk;

import io.lockstep.harness.process.NativeCode;
import io.lockstep.harness.process.ProblemList;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Delays the syncs of any server, including etcd, through the program {@code delay-syncs.c}. Nodes are numbered from 1.
 * A delay outlasts a restart of the node.
 */
public final class SlowSyncInjector {
    /** The delay of a disk that has stopped. */
    public static final Duration UNTIL_RESTORED = Duration.ofMillis(Long.MAX_VALUE);

    private static final int DELAY_MILLIS = 0;
    private static final int DELAYED_CALLS = 8;
    private static final int CONTROL_BYTES = 16;

    private final Path program;
    private final List<ByteBuffer> controls = new ArrayList<>();

    public SlowSyncInjector(Path folder, int nodes) throws IOException {
        this.program = NativeCode.compile("delay-syncs", folder.resolve("delay-syncs"));
        for (int node = 1; node <= nodes; node++) {
            controls.add(NativeCode.mapControlFile(controlFile(node), CONTROL_BYTES));
        }
    }

    private Path controlFile(int node) {
        return program.resolveSibling("n" + node + ".delay-syncs");
    }

    /** Returns the prefix for a node's command. It execs the command, so the started process is the server itself. */
    public List<String> commandPrefix(int node) {
        return List.of(program.toString(), controlFile(node).toString());
    }

    /** Adds this time to each sync of a node, including those that are waiting now. */
    public void delay(int node, Duration delay) {
        controls.get(node - 1).putLong(DELAY_MILLIS, delay.toMillis());
    }

    /** Returns how many syncs of a node were delayed since the last {@link #restore}. */
    public long delayedCalls(int node) {
        return controls.get(node - 1).getLong(DELAYED_CALLS);
    }

    /** Ends a node's delay. Reports a problem if it affected no call. */
    public ProblemList restore(int node) {
        delay(node, Duration.ZERO);
        long delayed = delayedCalls(node);
        controls.get(node - 1).putLong(DELAYED_CALLS, 0);
        return ProblemList.unless(delayed > 0, "n" + node + " made no fsync call during the fault");
    }
}
