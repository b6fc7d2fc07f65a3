package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.proto.fault.LinkFaultFiles.Receipt;
import io.lockstep.proto.fault.LinkFaultFormatter;
import io.lockstep.proto.fault.LinkFaults;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Changes the faults of a local cluster's links, and waits until the nodes behave as those faults allow. The next
 * command then has the same outcome whichever node led before, and however soon it follows.
 */
final class LinkFaultController implements AutoCloseable {
    /** A leader waits 500 ms for the response to a heartbeat, so no command relies on a link that is slower than this. */
    static final Duration RELIABLE_DELAY = Duration.ofMillis(200);

    /** How long {@code kv cut} and {@code kv heal} wait for a node, which may be starting or far behind. */
    static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(60);

    /** A replaced member serves a moment before it votes. */
    private static final Duration VOTERS_TIMEOUT = Duration.ofSeconds(5);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final LocalCluster cluster;
    private final Console console;
    private final Duration timeout;
    private final ReadinessCheck readiness;

    LinkFaultController(LocalCluster cluster, Duration timeout, Console console) {
        this.cluster = cluster;
        this.console = console;
        this.timeout = timeout;
        this.readiness = ClusterOptions.readiness(cluster, console);
    }

    private List<LocalNode> serving(List<LocalNode> nodes, LinkFaults faults) {
        List<Integer> majority = cluster.majority(faults.cuttingDelaysAbove(RELIABLE_DELAY));
        return nodes.stream().filter(node -> majority.contains(node.index())).toList();
    }

    /** Returns whether the voters are the nodes of {@code kv up}, now or in a moment. */
    boolean awaitOwnVoters() {
        long begunNanos = System.nanoTime();
        while (cluster.nodes().stream()
                .filter(LocalNode::isUp)
                .flatMap(node -> cluster.faults().receipt(node.index()).stream())
                .anyMatch(Receipt::hasOtherVoters)) {
            if (!cluster.nodes().stream().allMatch(LocalNode::isUp)
                    || System.nanoTime() - begunNanos > VOTERS_TIMEOUT.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    /** Lets the nodes apply the writes so far, so that a node that is cut off next has them. */
    void catchUp(LinkFaults faults) {
        serving(cluster.nodes(), faults).forEach(readiness::catchUp);
    }

    /** Returns once the faults are in effect, the majority serves, and the others know that they have no leader. */
    void change(LinkFaults faults) throws IOException {
        cluster.faults().write(faults);
        List<Integer> majority = cluster.majority(faults);
        for (LocalNode node : cluster.nodes()) {
            if (node.isPaused()) {
                console.note(node.name() + " is paused, and applies the change once it continues: "
                        + cluster.site().command("start " + node.number()));
            } else if (node.isUp()) {
                boolean mayHaveLeader = faults.cuts().isEmpty() || majority.contains(node.index());
                await(node, receipt -> receipt.faults().equals(faults) && (mayHaveLeader || !receipt.hasLeader()));
            }
        }
        readiness.await(serving(cluster.nodes(), faults), timeout, node -> {});
    }

    /** Waits until each node serves, or only until its ports are open if the faults may keep it from serving. */
    void awaitStarted(List<LocalNode> nodes, LinkFaults faults) {
        List<LocalNode> serving = faults.isEmpty() ? nodes : serving(nodes, faults);
        readiness.await(serving, timeout, node -> console.printLine(node.name() + " serves"));
        for (LocalNode node : nodes) {
            if (!serving.contains(node)) {
                await(node, receipt -> receipt.faults().equals(faults));
                console.printLine(node.name() + " runs, but is still " + LinkFaultFormatter.of(faults, node.index())
                        + "; undo with " + cluster.site().command("heal"));
            }
        }
    }

    private void await(LocalNode node, Predicate<Receipt> wanted) {
        long begunNanos = System.nanoTime();
        while (cluster.faults().receipt(node.index()).filter(wanted).isEmpty()) {
            readiness.requireRunning(node);
            if (System.nanoTime() - begunNanos > timeout.toNanos()) {
                throw new CommandFailed(node.name() + " has not confirmed the state of its links within "
                        + timeout.toSeconds() + " s, but may still do so: see "
                        + cluster.site().command("status") + " and "
                        + cluster.site().command("logs " + node.number()));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Override
    public void close() {
        readiness.close();
    }
}
