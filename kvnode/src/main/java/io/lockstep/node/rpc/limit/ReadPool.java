package io.lockstep.node.rpc.limit;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.rpc.RpcLimits;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads for scans and other work that would block an event loop. Scans take turns before they get here. The queue
 * has space for a task of each call and stream, and beyond that throws a RejectedExecutionException.
 */
public final class ReadPool extends ThreadPoolExecutor {
    public ReadPool(RpcLimits limits) {
        super(
                limits.reads().threads(),
                limits.reads().threads(),
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(
                        limits.calls().maxOpen() + limits.streams().maxOpen()),
                new DaemonThreads("lockstep-read-"),
                new AbortPolicy());
        allowCoreThreadTimeOut(true);
    }
}
