package io.lockstep.node.rpc.kv;

import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.limit.FairExecutor;
import io.lockstep.node.rpc.node.NodeServices;
import java.util.concurrent.Semaphore;

/**
 * The parts that all reads share.
 *
 * @param scans the turns on the read pool
 * @param directScans limits the scans that build their responses in direct memory; further ones use the heap
 */
record ReadContext(
        NodeServices services,
        ResponseHeaderFactory headers,
        Authorization authorization,
        ReadMetrics metrics,
        FairExecutor scans,
        Semaphore directScans,
        SharedReads shared) {}
