package io.lockstep.node.state.mvcc;

/** Provides the newest state to reads. Any thread may call, and it does not block. */
@FunctionalInterface
public interface ReadViewProvider {
    /** Acquires the newest view. The caller must close it. */
    ReadView acquire();
}
