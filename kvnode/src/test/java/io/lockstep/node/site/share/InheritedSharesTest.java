package io.lockstep.node.site.share;

import static io.lockstep.node.site.share.TestSite.connect;
import static io.lockstep.node.site.share.TestSite.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.embedded.SiteCalls;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.site.DetachSiteRequest;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SitesGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Site a shares a prefix with b, and has a standby. Nobody runs a command about the prefix after the set-up. */
@Tag("full")
class InheritedSharesTest {
    private final EmbeddedCluster first = EmbeddedCluster.start(1);
    private final EmbeddedCluster standby = EmbeddedCluster.start(1);
    private final EmbeddedCluster peer = EmbeddedCluster.start(1);
    private final TestSite a = TestSite.of("a", first, "p/");
    private final TestSite heir = TestSite.of("a", standby, "p/");
    private final TestSite b = TestSite.of("b", peer, "p/");

    @BeforeEach
    void shareAndFollow() {
        soon().untilAsserted(() -> connect(a, b));
        a.awaitCaughtUp();
        b.awaitCaughtUp();
        SiteCalls.follow(standby, first.endpoints(), false);
        soon().until(() -> SiteCalls.status(standby).getFitness().getSharedPrefixes() == 1);
    }

    @AfterEach
    void close() {
        List.of(first, standby, peer).forEach(EmbeddedCluster::close);
    }

    private static void switchOver(EmbeddedCluster from, EmbeddedCluster to) {
        SiteCalls.yieldTo(from, to);
        soon().untilAsserted(() -> SiteCalls.lead(to));
        SiteCalls.awaitRole(to, Role.LEADS);
    }

    @Test
    void switch_whileThePeerIsCutOff_keepsConflictsAndUnsentWrites() {
        a.setCut(true);
        a.put("both", "of a");
        long writtenMillis = System.currentTimeMillis();
        soon().until(() -> System.currentTimeMillis() > writtenMillis); // within a millisecond, either may win
        b.put("both", "of b");
        a.setCut(false);
        soon().until(() -> a.conflicts().size() == 1 && b.conflicts().size() == 1);
        List<Conflict> conflicts = a.conflicts();
        a.setCut(true);
        a.put("unsent", "1");

        switchOver(first, standby);

        assertThat(heir.conflicts()).isEqualTo(conflicts);
        heir.put("later", "2");
        heir.setCut(false);
        b.awaitKeys(Map.of("both", "of b", "unsent", "1", "later", "2"));
        b.put("answer", "3");
        soon().untilAsserted(() -> assertThat(a.keys()).containsKey("answer").isEqualTo(b.keys()));
        assertThat(SiteCalls.status(standby).getWarningsList()).isEmpty();
    }

    @Test
    void promotion_afterThePeerHasReplacedAValue_doesNotSetItBack() {
        a.put("k", "old");
        b.awaitKeys(Map.of("k", "old"));
        heir.awaitKeys(Map.of("k", "old"));
        first.kill(0);
        b.put("k", "new");

        SiteCalls.promote(standby, true);

        heir.awaitKeys(Map.of("k", "new"));
        heir.put("own", "1");
        b.awaitKeys(Map.of("k", "new", "own", "1"));
        assertThat(b.conflicts()).isEmpty();
    }

    @Test
    void detach_ofAStandby_leavesItWithoutTheSharing() {
        a.put("k", "1");
        heir.awaitKeys(Map.of("k", "1"));

        SitesGrpc.newBlockingStub(standby.channel(0)).detach(DetachSiteRequest.getDefaultInstance());

        assertThat(heir.shares().status(ShareStatusRequest.getDefaultInstance()).getSharesList())
                .isEmpty();
        assertThat(heir.keys()).isEqualTo(Map.of("k", "1"));
    }

    @Test
    void twoSwitchesAndAPromotion_underLoad_leaveAllSitesEqualAndSetNoKeyBack() {
        Load load = new Load();
        try {
            load.awaitMore();
            switchOver(first, standby);
            load.awaitMore();
            switchOver(standby, first);
            load.awaitMore();
            List<String> beforeTheLoss = List.copyOf(load.ofA.keySet());
            soon().untilAsserted(() ->
                    assertThat(b.keys().keySet()).as("a switch loses nothing").containsAll(beforeTheLoss));
            first.kill(0);
            SiteCalls.promote(standby, true);
            load.awaitMore();
        } finally {
            load.stop();
        }
        heir.awaitCaughtUp();
        b.awaitCaughtUp();

        Map<String, String> keys = b.keys();
        assertThat(heir.keys()).isEqualTo(keys);
        assertThat(heir.conflicts()).isEqualTo(b.conflicts());
        assertThat(keys).containsAllEntriesOf(load.ofB);

        first.restart(0);
        SiteCalls.awaitRole(first, Role.SUPERSEDED);
        SiteCalls.follow(first, standby.endpoints(), true);
        a.awaitKeys(keys);
        soon().untilAsserted(() -> assertThat(a.conflicts()).isEqualTo(b.conflicts()));
    }

    /** One writer at b, and one at whichever of a and its standby leads. Each overwrites a few keys, and adds others. */
    private final class Load {
        final Map<String, String> ofA = new ConcurrentHashMap<>();
        final Map<String, String> ofB = new ConcurrentHashMap<>();
        private final AtomicInteger writtenAtA = new AtomicInteger();
        private final AtomicBoolean running = new AtomicBoolean(true);
        private final List<CompletableFuture<?>> writers = new ArrayList<>();

        Load() {
            writers.add(CompletableFuture.runAsync(this::writeAtA, task -> new Thread(task).start()));
            writers.add(CompletableFuture.runAsync(this::writeAtB, task -> new Thread(task).start()));
        }

        private void writeAtA() {
            for (int i = 0; running.get(); i++) {
                TestSite site = i % 2 == 0 ? a : heir;
                try {
                    site.put("a" + i % 5_000, "v" + i);
                    ofA.put("a" + i % 5_000, "v" + i);
                    site.put("contended", "a" + i);
                    writtenAtA.incrementAndGet();
                } catch (StatusRuntimeException doesNotLead) {
                    // The next write goes to the other site.
                }
            }
        }

        private void writeAtB() {
            for (int i = 0; running.get(); i++) {
                b.put("b" + i % 20, "v" + i);
                ofB.put("b" + i % 20, "v" + i);
                b.put("contended", "b" + i);
            }
        }

        void awaitMore() {
            int before = writtenAtA.get();
            soon().until(() -> writtenAtA.get() > before + 50);
        }

        void stop() {
            running.set(false);
            writers.forEach(CompletableFuture::join);
        }
    }
}
