package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.client.Conflict;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.jepsen.client.CallException;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.node.state.apply.FeatureLevel;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sites of the latest release and of today work together, and are upgraded one at a time. A client writes to each of them throughout. */
@Tag("full")
@Timeout(400)
final class SitesUpgradeTest {
    private static final String PREFIX = UpgradedSite.PREFIX;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int MEMBERS = 3;
    private static final int WRITES_A_STEP = 10;
    private static final long SIXTEEN_DIGITS = 1_000_000_000_000_000L;

    @TempDir
    Path temp;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private URLClassLoader released;
    /** The site that leads at first. */
    private UpgradedSite a;
    /** Its standby. */
    private UpgradedSite b;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Test
    void sites_upgradedOneAtATime_loseNoWrite() throws Exception {
        startSourceAndStandby();
        b.runToday();
        assertFollows(b, a);
        assertThat(b.featureLevel()).isEqualTo(FeatureLevel.FLOOR);
        b.runRelease(released);
        assertFollows(b, a);

        b.runToday();
        assertFollows(b, a);
        switchTo(b, a);

        a.runToday();
        assertFollows(a, b);
        switchTo(a, b);
        assertThat(List.of(a.featureLevel(), b.featureLevel())).containsOnly(FeatureLevel.FLOOR);

        a.finishUpgrade();
        assertFollows(b, a);
        b.finishUpgrade();
        assertFollows(b, a);
        assertThat(b.status().timeline()).isNotZero().isEqualTo(a.status().timeline());
        assertThat(List.of(a.featureLevel(), b.featureLevel())).containsOnly(FeatureLevel.SUPPORTED);
        switchTo(b, a);
    }

    @Test
    void members_upgradedAndBackAndForGood_keepTheirReleasedStandbyAndPeer() throws Exception {
        startSource(MEMBERS);
        UpgradedSite peer = site("c", 1);
        peer.runRelease(released);
        List<Conflict> conflicts = shareWithAConflict(peer);
        b.runRelease(released);
        follow();
        peer.startWriter();

        for (boolean today : List.of(true, false, true)) {
            for (int member = 0; member < MEMBERS; member++) {
                if (today) {
                    a.runToday(member);
                } else {
                    a.runRelease(released, member);
                }
                assertFollowsAndShares(peer);
                assertThat(a.featureLevel()).isEqualTo(FeatureLevel.FLOOR);
            }
        }
        a.finishUpgrade();
        assertFollowsAndShares(peer);
        assertThat(a.featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);

        if (Release.HAS_NEWER_LEVEL) {
            assertThatThrownBy(() -> a.runRelease(released, 0)).hasMessageContaining(Release.REFUSAL);
        } else {
            a.runRelease(released, 0);
            assertFollowsAndShares(peer);
        }
        // One of these restarts ends the leader's term, so the released sites also meet a term of the new level.
        for (int member = 0; member < MEMBERS; member++) {
            a.runToday(member);
            assertFollowsAndShares(peer);
        }

        a.stopWriter();
        peer.stopWriter();
        MixedVersionsTest.until(() -> keys(a).equals(keys(peer)) && keys(a).equals(keys(b)));
        assertThat(keys(a)).containsKeys(acknowledgedBy(a, peer).toArray(String[]::new));
        assertThat(a.client.keys().conflicts(PREFIX)).isEqualTo(conflicts);
        assertThat(peer.client.keys().conflicts(PREFIX)).isEqualTo(conflicts);
    }

    @Test
    void newStandby_ofAReleasedSource_takesOverAndHandsBack() throws Exception {
        startSource(1);
        a.client.keys().put(PREFIX + "before", "v");
        b.runToday();
        MixedVersionsTest.until(() -> b.featureLevel() == FeatureLevel.SUPPORTED);
        follow();

        switchTo(b, a);
        b.runToday();
        assertFollows(a, b);
        switchTo(a, b);
        a.runRelease(released);
        assertFollows(b, a);
    }

    @Test
    void releasedPrimary_returnsAfterPromotionOfUpgradedStandby_refusesWrites() throws Exception {
        startSourceAndStandby();
        b.runToday();
        assertFollows(b, a);
        a.stop();
        b.sites().promote(false).join();
        b.awaitWrites(WRITES_A_STEP);
        assertThat(b.featureLevel()).isEqualTo(FeatureLevel.FLOOR);
        int before = a.acknowledged.size();

        a.runRelease(released);

        MixedVersionsTest.until(() -> a.status().role() == Role.SUPERSEDED);
        assertThatThrownBy(() -> a.client.keys().async().put("late", "").join())
                .hasMessageContaining("another site has taken over");
        assertThat(a.acknowledged).hasSize(before);
        b.awaitWrites(WRITES_A_STEP);
    }

    @Test
    void siteThatTheReleaseHasRestored_upgradedWithItsStandby_keepsItsKeysAndItsRevisionsRise() throws Exception {
        startSource(MEMBERS);
        a.restore(released, a.backUp(temp.resolve("first.db")));
        a.runRelease(released);
        b.runRelease(released);
        follow();
        b.runToday();
        for (int member = 0; member < MEMBERS; member++) {
            a.runToday(member);
            assertFollows(b, a);
        }
        a.finishUpgrade();
        b.finishUpgrade();
        assertFollows(b, a);
        a.stopWriter();
        b.stopWriter();
        Map<String, String> keys = keys(a);
        Path backup = a.backUp(temp.resolve("second.db"));
        long upgraded = put(a);
        assertThat(upgraded).isGreaterThan(SIXTEEN_DIGITS);
        b.awaitReads();

        a.stop();
        b.sites().promote(false).join();
        long promoted = put(b);
        assertThat(promoted).isGreaterThan(upgraded);
        assertThat(keys(b)).isEqualTo(keys);

        b.stop();
        a.restore(getClass().getClassLoader(), backup);
        a.runToday();
        assertThat(put(a)).isGreaterThan(promoted);
        assertThat(keys(a)).isEqualTo(keys).containsKeys(acknowledgedBy(a, b).toArray(String[]::new));
    }

    @Test
    void directory_restoredAndNeverStarted_jumpsByTheRuleOfTheReleaseThatRestoredIt() throws Exception {
        startSource(1);
        Path backup = a.backUp(temp.resolve("backup.db"));

        a.restore(released, backup);
        long before = System.currentTimeMillis() * 1_000;
        a.runToday();
        long tenEpochs = 10_000_000_000L;
        assertThat(put(a) - 1 - tenEpochs).isBetween(before, System.currentTimeMillis() * 1_000);

        a.restore(getClass().getClassLoader(), backup);
        assertThatThrownBy(() -> a.runRelease(released, 0)).hasMessageContaining(Release.REFUSAL);
        a.runToday();
        assertThat(put(a)).isBetween(1_000_000_000_000L, 99_999_999_999_999L);
    }

    private static long put(UpgradedSite site) {
        site.awaitReads();
        return site.client.keys().put("last", "v").revision().orElseThrow();
    }

    /** The latest release raises data of the first one only to its own floor, which is below today's. */
    @Test
    void source_belowTheFloor_isRefusedUntilItsUpgradeIsFinished() throws Exception {
        released = Release.LATEST.classes();
        open.push(released);
        URLClassLoader first = Release.V0_1_0.classes();
        open.push(first);
        a = site("a", 1);
        b = site("b", 1);
        a.runRelease(first, 0);
        a.awaitReads();
        a.runRelease(released);
        b.runRelease(released);
        follow();

        b.runToday();

        String advice = "kv upgrade finish --endpoints";
        MixedVersionsTest.until(() ->
                b.status().link().flatMap(SiteStatus.Link::problem).orElse("").contains(advice));
        long revision = b.status().revision();
        a.awaitWrites(WRITES_A_STEP);
        assertThat(b.status().revision()).isEqualTo(revision);
        assertThatThrownBy(() -> b.sites().follow(a.client.endpoints(), false).join())
                .hasMessageContaining("is below feature level");

        a.finishUpgrade();
        assertFollows(b, a);
        switchTo(b, a);
    }

    private void startSourceAndStandby() throws Exception {
        startSource(1);
        b.runRelease(released);
        follow();
    }

    private void startSource(int members) throws Exception {
        released = Release.LATEST.classes();
        open.push(released);
        a = site("a", members);
        b = site("b", 1);
        a.runRelease(released);
        a.finishUpgrade();
    }

    private UpgradedSite site(String name, int members) throws IOException {
        UpgradedSite site = new UpgradedSite(name, members, temp);
        open.push(site);
        return site;
    }

    private void follow() throws CallException {
        b.sites().follow(a.client.endpoints(), false).join();
        b.awaitReads();
        a.startWriter();
        b.startWriter();
        assertFollows(b, a);
    }

    private void switchTo(UpgradedSite next, UpgradedSite former) throws CallException {
        next.sites().takeOver(former.client, TIMEOUT).join();
        assertFollows(former, next);
    }

    /** Returns the open conflict. */
    private List<Conflict> shareWithAConflict(UpgradedSite peer) {
        ShareOptions options = ShareOptions.DEFAULT.withRule(SharedPrefix.Rule.KEEP);
        a.client.shares().share(PREFIX, peer.client, options).join();
        List<UpgradedSite> both = List.of(a, peer);
        both.forEach(site -> site.client.shares().cut(PREFIX).join());
        a.client.keys().put(PREFIX + "disputed", "tea");
        peer.client.keys().put(PREFIX + "disputed", "pen");
        both.forEach(site -> site.client.shares().heal(PREFIX).join());
        MixedVersionsTest.until(() -> !a.client.keys().conflicts(PREFIX).isEmpty());
        return a.client.keys().conflicts(PREFIX);
    }

    /** New writes of the site a and of its peer arrive at all three sites, and none that was acknowledged is missing. */
    private void assertFollowsAndShares(UpgradedSite peer) throws CallException {
        assertFollows(b, a);
        peer.awaitWrites(WRITES_A_STEP);
        Set<String> acknowledged = acknowledgedBy(a, peer);
        for (UpgradedSite site : List.of(a, b, peer)) {
            MixedVersionsTest.until(() -> keys(site).keySet().containsAll(acknowledged));
        }
    }

    private static Set<String> acknowledgedBy(UpgradedSite one, UpgradedSite other) {
        Set<String> keys = new HashSet<>(one.acknowledged.keySet());
        keys.addAll(other.acknowledged.keySet());
        return keys;
    }

    private static Map<String, String> keys(UpgradedSite site) {
        Map<String, String> keys = new HashMap<>();
        site.client.keys().scan(PREFIX, each -> keys.put(each.key(), each.value()));
        return keys;
    }

    /**
     * New writes arrive at the standby. It has each write that either site has acknowledged, and the hash of each member
     * of its source.
     */
    private void assertFollows(UpgradedSite standby, UpgradedSite source) throws CallException {
        source.awaitWrites(WRITES_A_STEP);
        Map<String, Long> acknowledged = new HashMap<>(a.acknowledged);
        acknowledged.putAll(b.acknowledged);
        standby.awaitReads();
        NodeClient copy = standby.direct.get(0);
        var scan = copy.perform(new Action.Scan(PREFIX, Consistency.LINEARIZABLE), TIMEOUT.toMillis());
        assertThat(scan.versions().stream().collect(Collectors.toMap(KeyVersion::key, KeyVersion::modRevision)))
                .containsAllEntriesOf(acknowledged);
        source.awaitReads();
        for (NodeClient member : source.direct) {
            assertThat(member.hash(scan.revision())).isEqualTo(copy.hash(scan.revision()));
        }
        assertThat(standby.status().role()).isEqualTo(Role.FOLLOWS);
    }
}
