package io.lockstep.node.serve.read;

import java.util.concurrent.TimeUnit;

/**
 * Provides the {@code StalenessBound} to reads, and keeps the bound up to date. Linearizable reads normally refresh the
 * bound, so this class starts a read round only when they do not. It then starts one every 100 ms if a client has asked
 * for the bound in the last 30 s, and otherwise once a second.
 */
public final class StalenessBoundRefresher implements StalenessProvider {
    private static final long WANTED_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ReadGate gate;
    private final StalenessBound bound;

    /** Written by any reader, read by the node's clock. */
    private volatile long lastAskedNanos = System.nanoTime() - WANTED_NANOS;

    /** Used only by the clock thread. */
    private long lastExaminedNanos = System.nanoTime();

    public StalenessBoundRefresher(ReadGate gate, StalenessBound bound) {
        this.gate = gate;
        this.bound = bound;
    }

    @Override
    public Proof newest() {
        StalenessBound.Timestamp proven = bound.proven();
        return proven == null ? () -> UNPROVEN : proven::ageMillis;
    }

    @Override
    public void asked() {
        lastAskedNanos = System.nanoTime();
    }

    /** Whether a client has asked for the bound recently. */
    public boolean isWanted(long nowNanos) {
        return nowNanos - lastAskedNanos < WANTED_NANOS;
    }

    /** Starts a probe round if one is due. The clock thread calls this on every tick. */
    public void onTick(long nowNanos) {
        if (nowNanos - lastExaminedNanos >= IDLE_NANOS) {
            lastExaminedNanos = nowNanos;
            bound.examine();
        }
        long interval = isWanted(nowNanos) ? BUSY_NANOS : IDLE_NANOS;
        if (nowNanos - gate.proofBegunNanos() >= interval) {
            gate.probe();
        }
    }
}
