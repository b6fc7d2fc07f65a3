package io.lockstep.node.rpc.kv;

import io.lockstep.node.rpc.FairExecutor;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.access.Authorization;

/**
 * The parts that all reads share.
 *
 * @param scans the turns on the read pool
 */
record ReadContext(
        NodeServices services,
        ResponseHeaderFactory headers,
        Authorization authorization,
        ReadMetrics metrics,
        FairExecutor scans,

        SharedReads shared) {}
