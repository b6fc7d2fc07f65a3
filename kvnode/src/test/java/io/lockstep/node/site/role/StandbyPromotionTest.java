package io.lockstep.node.site.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A site whose source is lost during a copy. */
class StandbyPromotionTest {
    @AutoClose
    private final FakeNode node = new FakeNode();

    private final List<Command> proposed = new ArrayList<>();
    private final LocalSiteContext self = new LocalSiteContext(
            new LocalSiteContext.Setup(
                    1,
                    Duration.ZERO,
                    0,
                    () -> new ClusterFeatureLevel(6, List.of()),
                    MaintenanceClock.SYSTEM,
                    StandbyCapacityTest.withLeases(0),
                    new LocalSiteContext.Security(false, false, false)),
            node::acquire,
            this::propose,
            () -> {
                throw new AssertionError("nothing has to wait");
            });
    private final RemoteSiteClients others = new RemoteSiteClients(SiteAccess.NONE, null);
    private final StandbyPromotion promotion =
            new StandbyPromotion(self, others, new PlannedSwitchover(self, others, new SourceUserCopier(self)));

    /** Each command takes back a third of the copy. */
    private CompletableFuture<CommandResult> propose(Command.Builder command, long deadlineNanos) {
        proposed.add(command.build());
        SiteRecord after = node.site.toBuilder()
                .setCopiedRevision(proposed.size() < 3 ? 50 : 0)
                .build();
        return CompletableFuture.completedFuture(new CommandResult(1, 7, 1, after, null, () -> {}));
    }

    private CompletableFuture<SetSite> promote(boolean force) {
        node.site = SiteRecord.newBuilder()
                .setRole(Role.FOLLOWS)
                .setEpoch(4)
                .setCopiedRevision(50)
                .build();
        return promotion.prepare(force, 0, System.nanoTime() + TimeUnit.SECONDS.toNanos(5));
    }

    @Test
    void promote_copyIncomplete_isRefused() {
        assertThatThrownBy(() -> promote(false).join()).hasMessageContaining("copy of the other site is incomplete");
        assertThat(proposed).isEmpty();
    }

    @Test
    void promote_copyIncompleteAndForced_undoesItFirst() {
        SetSite change = promote(true).join();
        assertThat(proposed).hasSize(3).allSatisfy(command -> {
            assertThat(command.getByCluster()).isTrue();
            assertThat(command.getPlace().getUndoChanges()).isPositive();
        });
        assertThat(change.getKnownEpoch()).isEqualTo(4);
        assertThat(change.getLead().getEpoch()).isEqualTo(5);
    }
}
