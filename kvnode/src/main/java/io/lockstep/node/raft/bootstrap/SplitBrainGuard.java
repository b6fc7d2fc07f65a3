package io.lockstep.node.raft.bootstrap;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.proto.peer.Standing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Stops one of two members that were each forced to start a new cluster, as with etcd's {@code --force-new-cluster}.
 *
 * <p><b>Problem.</b> Before a member forces a new cluster, it probes the other members. But the probe can't detect a
 * member that is down, or that is forcing a new cluster at the same moment. Both new clusters then accept writes under
 * the same cluster id, and neither contacts the other. That is a split brain.
 *
 * <p><b>Rule.</b> While a forced cluster has only one member, that member keeps probing its former peers. Suppose that
 * it finds one that has also forced a new cluster. It then stops itself for good if that peer has run for longer, or
 * if that peer's cluster has grown.
 */
public final class SplitBrainGuard implements AutoCloseable {

    private static final long MIN_PAUSE_MILLIS = 1_000;

    /** Both clusters accept writes until the next probe, so the pause stays short. */
    private static final long MAX_PAUSE_MILLIS = 5_000;

    private final GroupContext context;
    private final List<PeerAddress> former;
    private final long sinceMicros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    private final Thread thread = DaemonThreads.newThread(this::watch, "raft-twins");

    public SplitBrainGuard(GroupContext context) throws RaftStartException {
        this.context = context;
        Path file = DataDirEntry.FORMER.in(context.config().directory());
        try {
            this.former = !Files.exists(file)
                    ? List.of()
                    : Files.readAllLines(file).stream()
                            .map(line -> PeerAddress.parse(line, 0))
                            .toList();
        } catch (IOException | IllegalArgumentException e) {
            throw new RaftStartException(file + " can't be read: delete it", e);
        }
    }

    public void start() {
        if (!former.isEmpty()) {
            thread.start();
        }
    }

    /** What this member answers to a probe. */
    public Standing standing() {
        return Standing.newBuilder()
                .setClusterId(context.config().cluster().id())
                .setMemberId(context.config().me().memberId())
                .setAppliedIndex(context.state().appliedIndex())
                .setForcedSinceMicros(former.isEmpty() ? 0 : isAlone() ? sinceMicros : 1)
                .build();
    }

    private boolean isAlone() {
        return context.view().members().members().size() == 1;
    }

    private void watch() {
        ClusterProber prober = new ClusterProber(former, context.config().port().tls());
        try {
            for (long pause = MIN_PAUSE_MILLIS;
                    isAlone() && context.lifecycle().isOpen();
                    pause = Math.min(MAX_PAUSE_MILLIS, pause + pause / 10)) {
                prober.running(context.config().cluster().id()).forEach(this::compare);
                Thread.sleep(pause);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void compare(PeerAddress address, Standing other) {
        // A former member stops by itself, even if it has once forced the cluster that this one continues.
        boolean isCompeting = other.getForcedSinceMicros() > 0
                && !context.view().members().removed().contains(other.getMemberId());
        if (isCompeting && other.getForcedSinceMicros() < standing().getForcedSinceMicros()) {
            PermanentStop.stop(
                    context,
                    context.config().title() + " and the member at " + address.hostPort()
                            + " have both forced a new cluster (split brain). The other member keeps running: move this data"
                            + " directory away, and add this member to the other's cluster");
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
