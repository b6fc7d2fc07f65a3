package io.lockstep.node.datadir.directory;

import io.lockstep.node.raft.StateMachine;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.storage.SstVerifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Adapts the replicated state to the Raft group's state machine interface. */
public final class ReplicatedStateMachine implements StateMachine {
    private final ReplicatedState state;
    private final BooleanSupplier hasSpaceForSnapshot;

    /** The latch that the apply thread waits for, or null. Written by tests that pause the node. */
    private volatile @Nullable CountDownLatch held;

    public ReplicatedStateMachine(ReplicatedState state, BooleanSupplier hasSpaceForSnapshot) {
        this.hasSpaceForSnapshot = hasSpaceForSnapshot;
        this.state = state;
    }

    @Override
    public void apply(long index, long term, ByteBuffer entry) {
        awaitHeld();
        state.apply(index, term, entry);
    }

    @Override
    public void endOfBatch() {
        awaitHeld();
        state.endOfBatch();
    }

    @Override
    public void endOfReplay() {
        state.endOfReplay();
    }

    public void hold(CountDownLatch until) {
        held = until;
    }

    private void awaitHeld() {
        CountDownLatch until = held;
        if (until != null) {
            try {
                until.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void checkpoint(Path target) throws IOException {
        state.checkpoint(target);
    }

    @Override
    public void install(Path checkpoint) throws IOException {
        state.install(checkpoint);
    }

    @Override
    public void verify(Path checkpoint) throws IOException {
        SstVerifier.verify(checkpoint);
    }

    @Override
    public void verify() {
        state.verify();
    }

    @Override
    public boolean isDamaged() {
        return state.isDamaged();
    }

    @Override
    public long appliedIndex() {
        return state.appliedIndex();
    }

    @Override
    public void flush() throws IOException {
        state.flush();
    }

    @Override
    public long flushCounter() {
        return state.flushCounter();
    }

    @Override
    public boolean hasSpaceForSnapshot() {
        return hasSpaceForSnapshot.getAsBoolean();
    }

    @Override
    public void excludeOldReleases() {
        state.excludeReleasesWithoutSegments();
    }
}
