package io.lockstep.node;

import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.proto.fault.LinkFaults;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Lets a test pause a node, cut or slow its links to other members, or crash it. Without faults this costs three
 * volatile reads per peer message. Any thread may call; a call may block until the fault has taken effect.
 */
public final class NodeFaults {
    private final Node node;

    /** The latch that paused threads wait for; null unless the node is paused. Guarded by this. */
    private @Nullable CountDownLatch pause;

    private boolean over;

    NodeFaults(Node node) {
        this.node = node;
    }

    /**
     * Stops every thread of the node that receives or sends messages, answers clients or applies entries, until
     * {@link #resume}. To other members the node looks like a stopped process, and it reads their messages when it
     * resumes. But Raft's timers keep running. A paused leader may therefore already know, when it resumes, that it was
     * replaced.
     */
    public synchronized void pause() {
        if (pause == null && !over) {
            pause = new CountDownLatch(1);
            node.hold(pause);
        }
    }

    /** Ends a pause, if there is one. */
    public synchronized void resume() {
        if (pause != null) {
            pause.countDown();
            pause = null;
        }
    }

    /**
     * Cuts this node off from these members in both directions, and reconnects it to all others. Messages across the
     * cut are lost without an error. For a symmetric partition, cut those members off from this node too.
     */
    public void cutOff(Set<Long> memberIds) {
        node.peerFaults().from(memberIds);
    }

    /**
     * Delays each message that this node sends to these members, and ends the delays to all others. Messages keep their
     * order. For a link that is slow in both directions, delay those members' messages too.
     *
     * @throws IllegalArgumentException unless each delay is from 1 ms to 10 s
     */
    public void delay(Map<Long, Duration> byMemberId) {
        byMemberId.values().forEach(LinkFaults::checkDelay);
        node.peerFaults().delay(byMemberId);
    }

    /**
     * Starts the successor of this node, which must have ended, as {@link KvNode#start(NodeConfig)} does. It has this
     * node's cuts and delays from its first message on.
     */
    public KvNode restart(NodeConfig config) {
        return KvNode.startBehind(node.peerFaults().forRestart(), config);
    }

    /**
     * Ends the node like a crash: leadership is not handed over, no call is answered, and the next start finds the
     * state as the last flush has left it. Unlike after {@code kill -9}, all writes to files are complete, and
     * connections are closed. Blocks until the data directory is free.
     */
    public void crash() {
        node.peerFaults().fromAll();
        end();
        node.crash();
    }

    /** Ends any pause and prevents new ones, because the node is closing. */
    synchronized void end() {
        over = true;
        resume();
    }
}
