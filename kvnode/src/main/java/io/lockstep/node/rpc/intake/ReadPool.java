package io.lockstep.node.rpc.intake;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.rpc.RpcLimits;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads for scans and other work that would block an event loop. When its queue is full, it throws a
 * RejectedExecutionException.
 */
public final class ReadPool extends ThreadPoolExecutor {
    public ReadPool(RpcLimits limits) {
        super(
                limits.reads().threads(),
                limits.reads().threads(),
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(limits.reads().maxWaiting()),
                new DaemonThreads("lockstep-read-"),
                new AbortPolicy());
        allowCoreThreadTimeOut(true);
    }
}
