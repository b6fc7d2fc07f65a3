package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.putRequest;
import static io.lockstep.node.embedded.SiteCalls.TIMEOUT;
import static io.lockstep.node.embedded.SiteCalls.awaitKnown;
import static io.lockstep.node.embedded.SiteCalls.awaitRole;
import static io.lockstep.node.embedded.SiteCalls.follow;
import static io.lockstep.node.embedded.SiteCalls.lead;
import static io.lockstep.node.embedded.SiteCalls.promote;
import static io.lockstep.node.embedded.SiteCalls.record;
import static io.lockstep.node.embedded.SiteCalls.site;
import static io.lockstep.node.embedded.SiteCalls.sites;
import static io.lockstep.node.embedded.SiteCalls.status;
import static io.lockstep.node.embedded.SiteCalls.yieldTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.LeadSiteResponse;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteRevisionRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which of two sites leads: decisions of persons, and what a site finds out by itself. */
@Tag("full")
@Tag("core")
class SitesTest {
    private EmbeddedCluster a;
    private EmbeddedCluster b;

    @BeforeEach
    void start() {
        a = EmbeddedCluster.start(1);
        b = EmbeddedCluster.start(1);
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
    }

    private static long revision(EmbeddedCluster site) {
        return sites(site)
                .revision(SiteRevisionRequest.getDefaultInstance())
                .getHeader()
                .getRevision();
    }

    private static void grant(EmbeddedCluster site, long lease, long ttl) {
        LeaseGrpc.newBlockingStub(site.channel(0))
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttl).build());
    }

    private static long grantedTtl(EmbeddedCluster site, long lease) {
        return LeaseGrpc.newBlockingStub(site.channel(0))
                .leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                .getGrantedTTL();
    }

    @Test
    void follow_whatCanNotWork_isRefusedWithTheReason() {
        assertThatThrownBy(() -> follow(b, List.of(), false)).hasMessageContaining("no endpoints");
        assertThatThrownBy(() -> follow(b, List.of("ftp://a"), false)).hasMessageContaining("ftp://a");
        assertThatThrownBy(() -> follow(b, b.endpoints(), false)).hasMessageContaining("is this site itself");
        Calls.put(b.channel(0), "own", "1");
        assertThatThrownBy(() -> follow(b, a.endpoints(), false)).hasMessageContaining("has keys of its own");
        assertThatThrownBy(() -> follow(b, a.endpoints(), true)).hasMessageContaining("revisions can't go back");

        follow(a, b.endpoints(), false);
        assertThatThrownBy(() -> follow(b, a.endpoints(), true)).hasMessageContaining("does not lead");
        assertThat(record(b).getRole()).isEqualTo(Role.LEADS);
    }

    @Test
    void standby_hasItsFirstChange_isKnownToItsSource() {
        Calls.put(a.channel(0), "first", "1");

        follow(b, a.endpoints(), false);

        await().pollInterval(Duration.ofMillis(5))
                .atMost(TIMEOUT)
                .until(() -> Calls.staleGet(b.channel(0), "first").equals("1"));
        assertThat(record(a).getStandbysList()).containsExactly(site(b));
    }

    @Test
    void yieldedSite_takesNoWrites_andTheOtherLeads() {
        assertThatThrownBy(() -> yieldTo(a, b)).hasMessageContaining("does not follow this site");
        follow(b, a.endpoints(), false);
        awaitKnown(a, b);
        grant(a, 7, 1_000); // a session that has no key yet
        assertThat(revision(a)).isEqualTo(1);
        assertThatThrownBy(() -> lead(b)).hasMessageContaining("still accepts writes");

        yieldTo(a, b);
        assertThatThrownBy(() -> Calls.put(a.channel(0), "late", "1")).hasMessageContaining("follows another");
        SiteRecord leads = lead(b).getRecord();
        assertThat(leads.getEpoch()).isEqualTo(1);
        assertThat(leads.getStandbysList()).containsExactly(site(a));
        assertThat(grantedTtl(b, 7)).isEqualTo(1_000);
        assertThat(Calls.put(b.channel(0), "new", "1")).isEqualTo(2);
        assertThatThrownBy(() -> revision(a)).hasMessageContaining(b.endpoint(0));
        assertThat(lead(b).getRecord().getRole()).isEqualTo(Role.LEADS);
        assertThat(yieldTo(a, b).getEpoch()).isEqualTo(1);
    }

    @Test
    void switch_whosePersonIsGoneBetweenTheHalves_completesByItself() {
        follow(b, a.endpoints(), false);
        yieldTo(a, b);
        awaitRole(b, Role.LEADS);
        awaitKnown(b, a);
    }

    /** A site that takes over asks the other one for the leases that it lacks. If that one asked back, neither would ever lead. */
    @Test
    void timeToLive_atAStandby_asksNoOtherSite() {
        grant(a, 7, 1_000);
        putLeased(a, "leased", 7);
        follow(b, a.endpoints(), false);
        await().atMost(TIMEOUT).until(() -> status(b).getHeader().getRevision() == 2);
        a.kill(0);

        assertThat(grantedTtl(b, 7)).isEqualTo(1_000);
    }

    private static void putLeased(EmbeddedCluster site, String key, long lease) {
        KVGrpc.newBlockingStub(site.channel(0)).put(putRequest(key, "", lease));
    }

    @Test
    void lead_askedTwiceAtTheSameTime_happensOnce() throws Exception {
        follow(b, a.endpoints(), false);
        yieldTo(a, b);
        SitesGrpc.SitesFutureStub calls = SitesGrpc.newFutureStub(b.channel(0));
        List<ListenableFuture<LeadSiteResponse>> both = List.of(
                calls.lead(LeadSiteRequest.getDefaultInstance()), calls.lead(LeadSiteRequest.getDefaultInstance()));
        for (ListenableFuture<LeadSiteResponse> each : both) {
            assertThat(each.get().getRecord().getEpoch()).isEqualTo(1);
        }
    }

    /** The whole way of a lost region: what is missing is reported, and the old site becomes a copy. */
    @Test
    void promotion_ofASiteWhoseSourceReturns_endsTheWritesThere() {
        follow(b, a.endpoints(), false);
        awaitKnown(a, b);
        SiteWriters writers = new SiteWriters(List.of(a));
        try (writers) {
            await().atMost(TIMEOUT).until(() -> writers.acknowledged().size() > 300);
            assertThatThrownBy(() -> promote(b, false)).hasMessageContaining("still answers (revision");
            a.kill(0);
        }
        LeadSiteResponse leads = promote(b, false);
        long shared = leads.getSharedRevision();
        assertThat(leads.getRecord().getEpoch()).isEqualTo(1);
        assertThat(leads.getSourceRevision()).isPositive();
        assertThat(Calls.put(b.channel(0), "new", "1"))
                .isGreaterThan(shared + 1_000_000_000)
                .isLessThan(100_000_000_000_000L);
        assertThat(writers.acknowledged().keySet()).anyMatch(revision -> revision <= shared);

        a.restart(0);
        assertThatThrownBy(() -> Calls.put(a.channel(0), "old", "1")).hasMessageContaining("has taken over");
        assertThat(record(a).getSource().getEndpointsList()).isEqualTo(b.endpoints());
        boolean hasLostWrites = status(a).getHeader().getRevision() > shared; // the last ones may all have arrived
        if (hasLostWrites) {
            assertThatThrownBy(() -> follow(a, b.endpoints(), false)).hasMessageContaining("has keys of its own");
        }
        assertThat(follow(a, b.endpoints(), hasLostWrites).getRole()).isEqualTo(Role.FOLLOWS);
        await().atMost(TIMEOUT).until(() -> Calls.staleGet(a.channel(0), "new").equals("1"));
        assertThat(hash(a)).isEqualTo(hash(b));
    }

    /** As if b had followed only when a could not be reached for anything else. */
    @Test
    void promotion_ofASiteThatItsSourceNeverHeardOf_endsTheWritesThere() {
        follow(b, a.endpoints(), false);
        awaitKnown(a, b); // it introduces itself again after a second
        sites(a).register(RegisterSiteRequest.newBuilder()
                .setStandby(Site.newBuilder().setClusterId(site(b).getClusterId()))
                .build());
        a.kill(0);
        assertThat(promote(b, false).getRecord().getFormerSource().getEndpointsList())
                .isEqualTo(a.endpoints());

        a.restart(0);
        awaitRole(a, Role.SUPERSEDED);
        Calls.put(b.channel(0), "new", "1");
        follow(a, b.endpoints(), true);
        awaitKnown(b, a);
        assertThat(record(b).hasFormerSource()).isFalse();
    }

    @Test
    void lostSite_returnsAfterItsSuccessorHasYielded_takesNoWrite() {
        try (EmbeddedCluster c = EmbeddedCluster.start(1)) {
            loseAThenSwitchTo(c);
            c.kill(0); // so only b can tell

            a.restart(0);

            assertThatThrownBy(() -> Calls.put(a.channel(0), "old", "1")).hasMessageContaining("has taken over");
            assertThat(record(a).getSource().getEndpointsList()).isEqualTo(c.endpoints());
        }
    }

    @Test
    void lostSite_returnsWhenItsSuccessorIsGone_isStoppedByTheSiteThatLeads() {
        try (EmbeddedCluster c = EmbeddedCluster.start(1)) {
            loseAThenSwitchTo(c);
            b.kill(0);

            a.restart(0);

            awaitRole(a, Role.SUPERSEDED);
            assertThat(record(c).getSharedRevision()).isEqualTo(1);
        }
    }

    private void loseAThenSwitchTo(EmbeddedCluster c) {
        follow(b, a.endpoints(), false);
        awaitKnown(a, b);
        a.kill(0);
        promote(b, false);
        long newest = Calls.put(b.channel(0), "new", "1");
        follow(c, b.endpoints(), false);
        await().atMost(TIMEOUT).until(() -> status(c).getHeader().getRevision() == newest);
        yieldTo(b, c);
        lead(c);
    }

    @Test
    void promotion_ofASiteWhoseSourceHasYielded_sharesEveryRevision() {
        follow(b, a.endpoints(), false);
        long last = Calls.put(a.channel(0), "k", "1");
        yieldTo(a, b);

        assertThat(promote(b, false).getSharedRevision()).isEqualTo(last);
    }

    @Test
    void standby_whoseSourceHasYieldedToAnother_followsThatOne() {
        try (EmbeddedCluster c = EmbeddedCluster.start(1)) {
            Calls.put(a.channel(0), "k", "1");
            follow(b, a.endpoints(), false);
            follow(c, a.endpoints(), false);
            awaitKnown(a, c);
            yieldTo(a, b);
            awaitRole(b, Role.LEADS);
            awaitKnown(b, c);
            Calls.put(b.channel(0), "k", "2");
            await().atMost(TIMEOUT)
                    .until(() -> Calls.staleGet(c.channel(0), "k").equals("2"));
            assertThat(status(c).getLink().getCopies()).isZero();
        }
    }

    @Test
    void standby_whoseSourceWasSuperseded_followsThePromotedSite() {
        try (EmbeddedCluster c = EmbeddedCluster.start(1)) {
            follow(b, a.endpoints(), false);
            follow(c, a.endpoints(), false);
            awaitKnown(a, b);
            awaitKnown(a, c);
            promote(b, true);
            awaitRole(a, Role.SUPERSEDED);

            Calls.put(b.channel(0), "new", "1");

            await().atMost(TIMEOUT)
                    .until(() -> Calls.staleGet(c.channel(0), "new").equals("1"));
        }
    }

    private static int hash(EmbeddedCluster site) {
        return MaintenanceGrpc.newBlockingStub(site.channel(0))
                .hashKV(HashKVRequest.getDefaultInstance())
                .getHash();
    }
}
