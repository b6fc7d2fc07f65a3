package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.client.Conflict;
import io.lockstep.client.PutOptions;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sites of a release and of today work together, and are upgraded one at a time. A client writes to each of them throughout. */
@Tag("full")
@Timeout(400)
final class SitesUpgradeTest {
    private static final String PREFIX = UpgradedSite.PREFIX;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int MEMBERS = 3;
    private static final int WRITES_A_STEP = 10;
    /** A leading site asks the others once a second, so these writes outlast two such rounds. */
    private static final int WRITES_OF_TWO_ROUNDS = 2_500 / UpgradedSite.PAUSE_MILLIS;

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
    void sites_ofTheLatestRelease_areUpgradedOneAtATime() throws Exception {
        sites_upgradedOneAtATime_loseNoWriteAndGetTimelines(Release.LATEST);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @ParameterizedTest
    @MethodSource("olderWithStandbys")
    void sites_upgradedOneAtATime_loseNoWriteAndGetTimelines(Release release) throws Exception {
        startSourceAndStandby(release);
        b.runToday();
        assertFollows(b, a);
        assertThat(b.featureLevel()).isLessThanOrEqualTo(release.featureLevel);
        b.runRelease(released);
        assertFollows(b, a);

        b.runToday();
        assertFollows(b, a);
        switchTo(b, a);

        a.runToday();
        assertFollows(a, b);
        switchTo(a, b);
        assertThat(List.of(a.featureLevel(), b.featureLevel()))
                .allMatch(level -> level <= Math.max(FeatureLevel.TIMELINES, release.featureLevel));

        a.finishUpgrade();
        assertFollows(b, a);
        b.finishUpgrade();
        assertFollows(b, a);
        assertThat(b.status().timeline()).isNotZero().isEqualTo(a.status().timeline());
        assertThat(List.of(a.featureLevel(), b.featureLevel())).containsOnly(FeatureLevel.SUPPORTED);
        switchTo(b, a);
    }

    @Test
    void members_ofTheLatestRelease_keepTheirStandbyAndPeer() throws Exception {
        members_upgradedAndBackAndForGood_keepTheirReleasedStandbyAndPeer(Release.LATEST);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @ParameterizedTest
    @MethodSource("olderWithSharing")
    void members_upgradedAndBackAndForGood_keepTheirReleasedStandbyAndPeer(Release release) throws Exception {
        startSource(release, MEMBERS);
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
                assertThat(a.featureLevel()).isEqualTo(release.featureLevel);
            }
        }
        a.finishUpgrade();
        assertFollowsAndShares(peer);
        assertThat(a.featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
        if (release.lacksALevel()) {
            assertThatThrownBy(() -> a.runRelease(released, 0)).hasMessageContaining(release.refusal);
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
    void source_ofTheLatestRelease_switchesWithANewStandby() throws Exception {
        newStandby_ofAReleasedSource_takesOverAndHandsBack(Release.LATEST);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @ParameterizedTest
    @MethodSource("olderWithSharing")
    void newStandby_ofAReleasedSource_takesOverAndHandsBack(Release release) throws Exception {
        startSource(release, 1);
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

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @Test
    void upgradedStandby_meetsChangesThatLevelThreeHandles_keepsTheWayBackUntilItFinishes() throws Exception {
        startSourceAndStandby(Release.V0_2_0);
        b.runToday();
        a.stopWriter();
        ByteString key = ByteString.copyFromUtf8("leased");
        for (int ttl : List.of(600, 900)) {
            a.client.leases().grant(ttl, 7).join();
            a.client.keys().async().put(key, key, PutOptions.DEFAULT.lease(7)).join();
            a.client.keys().async().put(key, key, PutOptions.DEFAULT).join();
            b.awaitReads();
            a.client.leases().revoke(7).join();
        }
        for (int i = 0; i < 9; i++) {
            a.client
                    .keys()
                    .async()
                    .put("large/" + i + "x".repeat(1_000_000), "")
                    .join();
        }

        long large = a.client
                .raw()
                .delete(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("large/"))
                        .setRangeEnd(ByteString.copyFromUtf8("large0"))
                        .build())
                .join()
                .getHeader()
                .getRevision();

        MixedVersionsTest.until(() ->
                b.status().link().flatMap(SiteStatus.Link::problem).orElse("").contains("larger than 8 MiB"));
        assertThat(b.featureLevel()).isLessThanOrEqualTo(Release.V0_2_0.featureLevel);
        b.finishUpgrade();
        MixedVersionsTest.until(() -> b.status().revision() == large);
    }

    @Test
    void primary_ofTheLatestRelease_refusesWritesAfterAPromotion() throws Exception {
        releasedPrimary_returnsAfterPromotionOfUpgradedStandby_refusesWrites(Release.LATEST);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @ParameterizedTest
    @MethodSource("olderWithStandbys")
    void releasedPrimary_returnsAfterPromotionOfUpgradedStandby_refusesWrites(Release release) throws Exception {
        startSourceAndStandby(release);
        b.runToday();
        assertFollows(b, a);
        a.stop();
        b.sites().promote(false).join();
        b.awaitWrites(WRITES_A_STEP);
        assertThat(b.featureLevel()).isEqualTo(Math.max(FeatureLevel.TIMELINES, release.featureLevel));
        int before = a.acknowledged.size();

        a.runRelease(released);

        MixedVersionsTest.until(() -> a.status().role() == Role.SUPERSEDED);
        assertThatThrownBy(() -> a.client.keys().async().put("late", "").join())
                .hasMessageContaining("another site has taken over");
        assertThat(a.acknowledged).hasSize(before);
        b.awaitWrites(WRITES_A_STEP);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @Test
    void releasedPrimary_returnsAfterDetachOfUpgradedStandby_acceptsWrites() throws Exception {
        startSourceAndStandby(Release.V0_2_0);
        b.runToday();
        assertFollows(b, a);
        a.stop();
        b.sites().detach().join();

        a.runRelease(released);

        a.awaitWrites(WRITES_OF_TWO_ROUNDS);
        b.awaitWrites(WRITES_A_STEP);
        assertThat(List.of(a.status().role(), b.status().role())).containsOnly(Role.LEADS);
    }

    static Stream<Release> olderWithStandbys() {
        return Release.older().stream().filter(release -> release.featureLevel >= 2);
    }

    static Stream<Release> olderWithSharing() {
        return Release.older().stream().filter(release -> release.featureLevel >= 3);
    }

    private void startSourceAndStandby(Release release) throws Exception {
        startSource(release, 1);
        b.runRelease(released);
        follow();
    }

    private void startSource(Release release, int members) throws Exception {
        released = release.classes();
        open.push(released);
        a = site("a", members);
        b = site("b", 1);
        a.runRelease(released);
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
