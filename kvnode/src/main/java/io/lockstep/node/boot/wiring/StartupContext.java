package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.FatalErrorListener;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Consumer;

/**
 * The settings and shared objects from which each stage of a node is built.
 *
 * @param fatal notified once if the node can't continue
 * @param logLevel changes the level of the process's log
 * @param peerFaults the simulated faults of the links to other members
 * @param parts collects everything that is opened, so that the node can close it
 */
record StartupContext(
        NodeConfig config,
        FatalErrorListener fatal,
        Consumer<String> logLevel,
        SimulatedPeerFaults peerFaults,
        MaintenanceClock clock,
        AdmissionControl admission,
        PrometheusRegistry metrics,
        CloseableStack parts) {}
