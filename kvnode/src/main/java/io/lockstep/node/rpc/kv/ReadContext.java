package io.lockstep.node.rpc.kv;

import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.rpc.FairExecutor;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.access.Authorization;

/**
 * The parts that all reads share.
 *
 * @param scans the turns on the read pool
 * @param requests the memory for large requests, while their reads wait
 */
record ReadContext(
        NodeServices services,
        ResponseHeaderFactory headers,
        Authorization authorization,
        ReadMetrics metrics,
        FairExecutor scans,
        Budget requests,
        SharedReads shared) {}
