package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.LeaseStatus;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ReadPath;
import io.lockstep.node.config.CompactionRule;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.site.SiteRecord.Role;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dial at a standby: each consistency with a source that answers, is slow, or is lost. */
@Tag("full")
class StandbyReadsTest {
    private static final long TTL_SECONDS = 2;

    private static RangeResponse read(Channel channel, RangeRequest.Builder request) {
        return Calls.kv(channel).range(request.build());
    }

    /** The standby has this revision, and can prove how stale it is. */
    private static void awaitProof(Channel standby, long revision) {
        await().atMost(SiteCalls.TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> {
            var header = read(standby, Calls.range("a").setSerializable(true)).getHeader();
            return header.getRevision() >= revision && header.hasStalenessMillis();
        });
    }

    private static boolean listsMembers(Channel channel) {
        return ClusterGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .memberList(MemberListRequest.newBuilder()
                                .setLinearizable(true)
                                .build())
                        .getMembersCount()
                > 0;
    }

    @Test
    void source_answers_everyMemberReadsItsLastWrite() {
        try (EmbeddedCluster a = EmbeddedCluster.start(1);
                EmbeddedCluster b = EmbeddedCluster.start(3)) {
            SiteCalls.follow(b, a.endpoints(), false);
            for (int i = 0; i < 50; i++) {
                long revision = Calls.put(a.channel(0), "a", "" + i);
                Channel standby = b.channel(i % 3);
                RangeResponse linearizable = read(standby, Calls.range("a"));
                assertThat(Calls.value(linearizable)).isEqualTo("" + i);
                assertThat(linearizable.getHeader().getServed()).isEqualTo(ReadPath.READ_PATH_LINEARIZABLE);
                RangeResponse atLeast =
                        read(b.channel((i + 1) % 3), Calls.range("a").setMinRevision(revision));
                assertThat(Calls.value(atLeast)).isEqualTo("" + i);
            }
            assertThatThrownBy(() -> read(b.channel(0), Calls.range("a").setMinRevision(1_000_000)))
                    .hasMessageContaining(KvError.FUTURE_REVISION.text());
            assertThat(read(b.channel(1), Calls.range("a").setMaxStalenessMillis(10_000))
                            .getHeader()
                            .getServed())
                    .isIn(ReadPath.READ_PATH_BOUNDED, ReadPath.READ_PATH_LINEARIZABLE);
        }
    }

    @Test
    void source_isSlow_onlyReadsThatNeedItWait() throws Exception {
        try (EmbeddedCluster a = EmbeddedCluster.start(1);
                EmbeddedCluster b = EmbeddedCluster.start(1)) {
            SiteCalls.follow(b, a.endpoints(), false);
            awaitProof(b.channel(0), Calls.put(a.channel(0), "a", "1"));
            Calls.put(a.channel(0), "a", "2");
            a.pause(0);
            ListenableFuture<RangeResponse> linearizable = KVGrpc.newFutureStub(b.channel(0))
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .range(Calls.range("a").build());
            assertThat(Calls.staleGet(b.channel(0), "a")).isNotEmpty();
            assertThat(listsMembers(b.channel(0))).isTrue();
            assertThat(linearizable.isDone()).isFalse();
            a.resume(0);
            assertThat(Calls.value(linearizable.get())).isEqualTo("2");
        }
    }

    /** What is left of a standby then: stale reads with a true bound, and all that is needed to promote it. */
    @Test
    void source_isLost_standbySaysSoAndCanTakeOver() throws Exception {
        Upkeep forgetful = Upkeep.DEFAULT.withCompaction(new CompactionRule.Periodic(Duration.ofMillis(100)));
        try (EmbeddedCluster a = EmbeddedCluster.start(1);
                EmbeddedCluster b = EmbeddedCluster.builder(1).upkeep(forgetful).start()) {
            SiteCalls.follow(b, a.endpoints(), false);
            long lease = grant(a, TTL_SECONDS);
            long withoutKeys = grant(a, 60);
            PutRequest leased = putRequest("a", "1", lease);
            Channel standby = b.channel(0);
            awaitProof(standby, Calls.kv(a.channel(0)).put(leased).getHeader().getRevision());
            assertThat(LeaseGrpc.newBlockingStub(standby)
                            .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                            .getLeasesList())
                    .extracting(LeaseStatus::getID)
                    .containsExactly(lease);
            assertThat(timeToLive(standby, lease)).isEqualTo(TTL_SECONDS);
            assertThatThrownBy(() -> timeToLive(standby, withoutKeys))
                    .hasMessageContaining(KvError.SITE_FOLLOWS.text());
            a.kill(0);

            long askedNanos = System.nanoTime();
            assertThatThrownBy(() -> Calls.kv(standby)
                            .withDeadlineAfter(5, TimeUnit.SECONDS)
                            .range(Calls.range("a").build()))
                    .hasMessageContaining(KvError.SOURCE_UNREACHABLE.text());
            long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNanos);
            assertThat(waitedMillis).as("half of the client's time").isBetween(2_000L, 4_000L);

            RangeResponse stale = read(standby, Calls.range("a").setSerializable(true));
            assertThat(Calls.value(stale)).isEqualTo("1");
            assertThat(stale.getHeader().getStalenessMillis()).isGreaterThanOrEqualTo(waitedMillis);
            assertThat(read(standby, Calls.range("a").setMaxStalenessMillis(60_000))
                            .getHeader()
                            .getServed())
                    .isEqualTo(ReadPath.READ_PATH_BOUNDED);
            assertThatThrownBy(() ->
                            read(standby, Calls.range("a").setSerializable(true).setMaxStalenessMillis(1_000)))
                    .hasMessageContaining(KvError.STALENESS_NOT_PROVEN.text());

            String elsewhere = KvError.SITE_FOLLOWS.text() + ": " + a.endpoint(0);
            assertThatThrownBy(() -> Calls.put(standby, "a", "2")).hasMessageEndingWith(elsewhere);
            try (KeepAliveStream stream = KeepAliveStream.open(standby)) {
                stream.send(lease);
                assertThat(stream.failure().getDescription()).isEqualTo(elsewhere);
            }
            assertThat(listsMembers(standby)).isTrue();
            assertThat(MaintenanceGrpc.newBlockingStub(standby)
                            .alarm(AlarmRequest.getDefaultInstance())
                            .getAlarmsCount())
                    .isZero();
            assertThat(health(b)).isEqualTo(200);

            assertThat(compactRevision(standby))
                    .as("only the source compacts")
                    .isLessThan(stale.getHeader().getRevision());
            long promotedNanos = System.nanoTime();
            SiteCalls.promote(b, false);
            assertThat(SiteCalls.record(b).getRole()).isEqualTo(Role.LEADS);
            assertThat(Calls.get(standby, "a")).as("no lease ends at a standby").isEqualTo("1");
            long skipped = SiteCalls.record(b).getSharedRevision() + 1_000_000_000;
            await().atMost(SiteCalls.TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> Calls.get(standby, "a").isEmpty());
            assertThat(System.nanoTime() - promotedNanos)
                    .as("the lease started again with its full time")
                    .isGreaterThanOrEqualTo(TimeUnit.SECONDS.toNanos(TTL_SECONDS));
            Calls.put(standby, "b", "1");
            await().atMost(SiteCalls.TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> compactRevision(standby) > skipped);
        }
    }

    private static long grant(EmbeddedCluster site, long ttlSeconds) {
        return LeaseGrpc.newBlockingStub(site.channel(0))
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
                .getID();
    }

    private static long timeToLive(Channel channel, long lease) {
        return LeaseGrpc.newBlockingStub(channel)
                .leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                .getTTL();
    }

    private static long compactRevision(Channel channel) {
        return MaintenanceGrpc.newBlockingStub(channel)
                .hashKV(HashKVRequest.getDefaultInstance())
                .getCompactRevision();
    }

    private static int health(EmbeddedCluster cluster) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.endpoint(0) + "/health"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
