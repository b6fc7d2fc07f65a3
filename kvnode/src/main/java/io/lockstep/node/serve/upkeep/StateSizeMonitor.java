package io.lockstep.node.serve.upkeep;

import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.config.CompactionRule;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.proto.site.SiteRecord;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the state's size. Near the quota, it warns and starts a rewrite of the files to drop dead data. */
public final class StateSizeMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(StateSizeMonitor.class);

    private final Upkeep settings;
    private final ReplicatedState state;
    private final MaintenanceClock clock;
    private final AlarmProposer alarms;
    private final DeadSpaceReclaimer dead;
    private final SpaceWarning warning;

    /** @param threads run long tasks concurrently */
    public StateSizeMonitor(Upkeep settings, LocalMember member, AlarmProposer alarms, Executor threads) {
        this.alarms = alarms;
        this.settings = settings;
        this.state = member.state();
        this.clock = member.clock();
        this.dead =
                new DeadSpaceReclaimer(settings.quotaBytes(), () -> CompletableFuture.runAsync(this::rewrite, threads));
        this.warning = new SpaceWarning(state::historyBytes, threads);
    }

    /** Returns the size that counts against the quota. */
    public long measure(DiskSpace disk) {
        warning.update(
                new SpaceUse(state.sizes(), settings.quotaBytes(), disk, state.revision()),
                compaction(),
                clock.nanoTime());
        return dead.counted(state::sizes, disk.spareBytes());
    }

    /** Says how close this member is to refusing writes, and what helps; empty while it has enough space. */
    public String warning() {
        String text = warning.text();
        if (!alarms.isNoSpaceRaised()) {
            return text;
        }
        return (text.isEmpty() ? "has raised the alarm NOSPACE" : text)
                + "; once there is space, \"kv alarm disarm\" allows writes again";
    }

    private SpaceUse.Compaction compaction() {
        if (state.site().getRole() != SiteRecord.Role.LEADS) {
            return SpaceUse.Compaction.BY_SOURCE;
        }
        return settings.compaction() instanceof CompactionRule.Off
                ? SpaceUse.Compaction.BY_HAND
                : SpaceUse.Compaction.BY_RETENTION;
    }

    private void rewrite() {
        LOG.info("the state is close to its quota, so its files are rewritten without dead data");
        try {
            state.compactFiles();
        } catch (RuntimeException e) {
            LOG.warn("the state's files could not be rewritten", e);
        }
    }
}
