package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.Member;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.Sites.Switched;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.site.PlannedSwitchover;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.LeadSiteResponse;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.SourceLink;
import io.lockstep.proto.site.YieldSiteRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The steps of a planned switch from site 1 to site 2, and what each failure means. */
@Timeout(60)
@Tag("full")
final class SiteSwitchTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** One site, with the state that the test gives it. */
    private static final class FakeSite extends SitesGrpc.SitesImplBase implements AutoCloseable {
        final long clusterId;
        final List<Site> yields = new CopyOnWriteArrayList<>();
        final AtomicInteger statusCalls = new AtomicInteger();
        final AtomicInteger leads = new AtomicInteger();
        volatile long revision = 100;
        volatile SiteRecord record = SiteRecord.getDefaultInstance();
        volatile SourceLink link = SourceLink.getDefaultInstance();
        /** What it answers to the second half of a switch; null: it leads from then on. */
        volatile @Nullable Status notYet;
        /** Answers the first half so, although it was done. */
        volatile @Nullable Status lostResponse;

        private final Server server;

        FakeSite(long clusterId) throws IOException {
            this.clusterId = clusterId;
            this.server = serve(this, new Members());
        }

        private static Server serve(BindableService... services) throws IOException {
            NettyServerBuilder builder =
                    NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            for (BindableService service : services) {
                builder.addService(service);
            }
            return builder.build().start();
        }

        KvClient client() {
            return KvClient.builder().endpoints("127.0.0.1:" + server.getPort()).build();
        }

        void follow(FakeSite source) {
            record = record.toBuilder()
                    .setRole(Role.FOLLOWS)
                    .setSource(Site.newBuilder().setClusterId(source.clusterId).addEndpoints("http://source:2379"))
                    .build();
        }

        private ResponseHeader header() {
            return ResponseHeader.newBuilder()
                    .setClusterId(clusterId)
                    .setRevision(revision)
                    .build();
        }

        private SiteStatusResponse status() {
            return SiteStatusResponse.newBuilder()
                    .setHeader(header())
                    .setRecord(record)
                    .setLink(link)
                    .build();
        }

        @Override
        public void status(SiteStatusRequest request, StreamObserver<SiteStatusResponse> response) {
            statusCalls.incrementAndGet();
            answer(response, status());
        }

        @Override
        public void yield(YieldSiteRequest request, StreamObserver<SiteStatusResponse> response) {
            yields.add(request.getTo());
            record = record.toBuilder()
                    .setRole(Role.FOLLOWS)
                    .setEpoch(record.getEpoch() + 1)
                    .setSource(request.getTo())
                    .build();
            Status lost = lostResponse;
            if (lost != null) {
                response.onError(lost.asRuntimeException());
            } else {
                answer(response, status());
            }
        }

        @Override
        public void lead(LeadSiteRequest request, StreamObserver<LeadSiteResponse> response) {
            leads.incrementAndGet();
            Status refusal = notYet;
            if (refusal != null) {
                response.onError(refusal.asRuntimeException());
                return;
            }
            record = SiteRecord.newBuilder().setEpoch(record.getEpoch() + 1).build();
            answer(response, LeadSiteResponse.newBuilder().setHeader(header()).build());
        }

        private static <A> void answer(StreamObserver<A> observer, A response) {
            observer.onNext(response);
            observer.onCompleted();
        }

        @Override
        public void close() {
            server.shutdownNow();
        }

        private static final class Members extends ClusterGrpc.ClusterImplBase {
            @Override
            public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> response) {
                answer(
                        response,
                        MemberListResponse.newBuilder()
                                .addMembers(Member.newBuilder().addClientURLs("http://10.0.0.1:2379"))
                                .addMembers(Member.newBuilder().addClientURLs("https://10.0.0.2:2379"))
                                .build());
            }
        }
    }

    private FakeSite a;
    private FakeSite b;
    private KvClient toA;
    private KvClient toB;

    @BeforeEach
    void bFollowsA() throws IOException {
        a = new FakeSite(1);
        b = new FakeSite(2);
        b.follow(a);
        toA = a.client();
        toB = b.client();
    }

    @AfterEach
    void close() {
        toA.close();
        toB.close();
        a.close();
        b.close();
    }

    private Switched takeOver() {
        return takeOver(toB, toA, TIMEOUT);
    }

    /** Throws the failure itself, without the wrapper of a future. */
    private static Switched takeOver(KvClient site, KvClient from, Duration timeout) {
        return BlockingCallAdapter.await(() -> site.sites().takeOver(from, timeout));
    }

    @Test
    void takeOver_ofTheSiteThatLeads_asksItToYieldAndThenLeads() {
        Switched done = takeOver();

        assertThat(a.yields)
                .containsExactly(Site.newBuilder()
                        .setClusterId(2)
                        .addEndpoints("10.0.0.1:2379") // nobody wrote http://, so the site's settings decide
                        .addEndpoints("https://10.0.0.2:2379")
                        .build());
        assertThat(b.leads).hasValue(1);
        assertThat(done.revision()).isEqualTo(100);
        assertThat(done.withoutWrites()).isPresent();
    }

    @Test
    void takeOver_afterTheFirstHalf_doesTheSecondOnly() {
        a.follow(b);

        Switched done = takeOver();

        assertThat(a.yields).isEmpty();
        assertThat(b.leads).hasValue(1);
        assertThat(done.withoutWrites()).as("not known to this call").isEmpty();
    }

    @Test
    void takeOver_afterBothHalves_succeeds() {
        takeOver();

        assertThat(takeOver().revision()).isEqualTo(100);
        assertThat(a.yields).hasSize(1);
        assertThat(b.leads).hasValue(1);
    }

    @Test
    void takeOver_responseOfTheFirstHalfIsLost_continues() {
        a.lostResponse = Status.UNAVAILABLE.withDescription("etcdserver: request timed out");

        assertThat(takeOver().withoutWrites()).isPresent();
        assertThat(a.yields).hasSize(1);
    }

    @Test
    void takeOver_thisSiteIsFarBehind_waitsBeforeTheOtherOneYields() {
        a.revision = 100 + PlannedSwitchover.MAX_BEHIND + 1;
        CompletableFuture<Switched> done = toB.sites().takeOver(toA, TIMEOUT);
        await().until(() -> a.statusCalls.get() >= 2);
        assertThat(a.yields).isEmpty();

        b.revision = a.revision;

        done.join();
        assertThat(a.yields).hasSize(1);
    }

    @Test
    void takeOver_thisSiteStaysBehind_failsDefinitelyAndTheOtherOneLeads() {
        a.revision = 100 + PlannedSwitchover.MAX_BEHIND + 1;

        assertThatThrownBy(() -> takeOver(toB, toA, Duration.ofMillis(500)))
                .isInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("10001 revisions behind");
        assertThat(a.yields).isEmpty();
    }

    @Test
    void takeOver_thisSiteDoesNotReachTheOther_failsDefinitelyAndTheOtherOneLeads() {
        b.link = SourceLink.newBuilder().setFollows(true).build();

        assertThatThrownBy(() -> takeOver(toB, toA, Duration.ofMillis(500)))
                .isInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("does not reach the other one");
        assertThat(a.yields).isEmpty();
    }

    @Test
    void takeOver_theOtherSiteIsSilent_failsDefinitelyBeforeItsTimeIsUp() {
        a.close();

        assertThatThrownBy(() -> takeOver(toB, toA, Duration.ofHours(1)))
                .isInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("if it is lost, promote this one");
        assertThat(b.leads).hasValue(0);
    }

    @Test
    void takeOver_secondHalfTakesTooLong_isUnknownAndSaysWhatFollows() {
        b.notYet = Status.UNAVAILABLE.withDescription("lockstep: still catching up");

        assertThatThrownBy(() -> takeOver(toB, toA, Duration.ofMillis(500)))
                .isInstanceOf(UnknownOutcome.class)
                .hasMessageContaining("repeat the call")
                .hasMessageContaining("still catching up");

        b.notYet = null;
        assertThat(takeOver().revision()).isEqualTo(100);
    }

    @Test
    void takeOver_sitesThatDoNotFollowEachOther_isRefusedBeforeAnythingHappens() {
        b.record = SiteRecord.getDefaultInstance();

        assertThatThrownBy(this::takeOver).isInstanceOf(DefiniteFailure.class).hasMessageContaining("does not follow");
        assertThatThrownBy(() -> takeOver(toA, toA, TIMEOUT))
                .isInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("same site");
        assertThat(a.yields).isEmpty();
    }

    @Test
    void takeOver_fromAnEtcd_onlyAsksThisSite() throws IOException {
        Server etcd = FakeSite.serve(new FakeSite.Members());
        try (KvClient toEtcd =
                KvClient.builder().endpoints("127.0.0.1:" + etcd.getPort()).build()) {
            Switched done = takeOver(toB, toEtcd, TIMEOUT);

            assertThat(b.leads).hasValue(1);
            assertThat(done.withoutWrites()).isEmpty();
        } finally {
            etcd.shutdownNow();
        }
    }
}
