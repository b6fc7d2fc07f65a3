package io.lockstep.node;

import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.boot.wiring.HostEnvironment;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.boot.wiring.SimulatedPeerFaults;
import io.lockstep.node.boot.wiring.StartupCatchUpWait;
import io.lockstep.node.config.NodeConfig;
import java.time.Duration;

/** The wall clock of one machine, which a test can set wrong while its node runs. */
public final class ShiftedClock implements MaintenanceClock {
    /** The test's thread writes it, and the node's threads read it. */
    private volatile long shiftMillis;

    public void shiftTo(Duration error) {
        shiftMillis = error.toMillis();
    }

    /** Like {@link KvNode#start(NodeConfig, FatalHandler)}, with this clock. */
    public KvNode start(NodeConfig config, FatalHandler fatal) {
        try {
            var host = new HostEnvironment(
                    fatal::onFatal, level -> {}, new SimulatedPeerFaults(), this, StartupCatchUpWait.NONE);
            return new KvNode(Node.start(config, host));
        } catch (Node.NotStarted e) {
            throw new NodeStartException(e.getMessage(), e.getCause());
        }
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis() + shiftMillis;
    }

    @Override
    public void onAdvance(Runnable catchUp) {}
}
