package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.raft.FatalErrorListener;
import java.util.function.Consumer;

/**
 * What a node gets from the process, the application or the test that runs it.
 *
 * @param fatal is notified once if the node can't continue
 * @param logLevel changes the level of the process's log
 * @param peerFaults the simulated faults of the node's links, in effect from its first message
 */
public record HostEnvironment(
        FatalErrorListener fatal,
        Consumer<String> logLevel,
        SimulatedPeerFaults peerFaults,
        MaintenanceClock clock,
        StartupCatchUpWait catchUp) {}
