package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.site.LeadSiteRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A standby gets its source's data whatever the limits of the source are, and however it uses revisions and leases. */
@Tag("full")
class SourceQuirksTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private final EmbeddedCluster a = EmbeddedCluster.start(1);
    private final EmbeddedCluster b = EmbeddedCluster.start(1);

    @AfterEach
    void stop() {
        b.close();
        a.close();
    }

    @Test
    void copy_sourceIsOverItsQuotaAndListsALearnerFirst_isComplete() throws IOException {
        fill("k", 200);
        compact();
        try (EtcdLikeProxy learner = new EtcdLikeProxy(a.channel(0), request -> {
                    throw refusal(Status.FAILED_PRECONDITION, KvError.LEARNER_NOT_SUPPORTED);
                });
                EtcdLikeProxy full = new EtcdLikeProxy(a.channel(0), request -> {
                    if (request instanceof TxnRequest) {
                        throw refusal(Status.RESOURCE_EXHAUSTED, KvError.NO_SPACE);
                    }
                })) {
            SiteCalls.follow(b, List.of(learner.endpoint(), full.endpoint()), false);

            awaitSame();
        }
    }

    @Test
    void copy_sourceCompactsBetweenAnyTwoPages_isComplete() throws IOException {
        fill("k", 12_000);
        compact();
        AtomicInteger pages = new AtomicInteger();
        try (EtcdLikeProxy busy = new EtcdLikeProxy(a.channel(0), request -> {
            if (request instanceof RangeRequest page && page.getLimit() > 100 && pages.incrementAndGet() % 2 == 0) {
                // Keys change both behind the copy and ahead of it.
                put("a" + pages, 0);
                put("z" + pages, 0);
                delete("k" + (100_000 + pages.get()), "");
                put("k" + (100_100 + pages.get()), 0);
                compact();
            }
        })) {
            SiteCalls.follow(b, List.of(busy.endpoint()), false);

            awaitSame();
            assertThat(pages).hasValueGreaterThan(2);
            put("afterwards", 0);
            awaitSame();
        }
    }

    @Test
    void copy_sourceCompactsAndItsWatchFails_statusNamesTheProblem() throws IOException {
        fill("k", 200);
        compact();
        try (EtcdLikeProxy busy = new EtcdLikeProxy(a.channel(0), request -> {
            if (request instanceof RangeRequest page && page.getLimit() > 100) {
                put("k", 0);
                compact();
            } else if (request.equals(WatchGrpc.getWatchMethod())) {
                throw Status.UNKNOWN.asRuntimeException();
            }
        })) {
            SiteCalls.follow(b, List.of(busy.endpoint()), false);

            await().atMost(TIMEOUT)
                    .until(() -> SiteCalls.status(b).getLink().getProblem().contains("the copy keeps restarting"));
        }
    }

    @Test
    void follow_newestRevisionDoesNotFitIntoACommand_arrivesWithItsEvents() {
        SiteCalls.follow(b, a.endpoints(), false);
        fill("k", 1_000);
        fill("large/" + "x".repeat(10_000), 900);
        awaitSame();
        List<WatchResponse> responses = watchFrom(revision(b) + 1);

        delete("large/", "large0");

        awaitSame();
        await().atMost(TIMEOUT)
                .until(() -> responses.stream()
                                .mapToInt(WatchResponse::getEventsCount)
                                .sum()
                        == 900);
    }

    @Test
    void copy_newestRevisionDoesNotFitIntoACommand_endsAWatchThatStartsAtIt() {
        fill("k", 100);
        fill("large/" + "x".repeat(10_000), 900);
        compact();
        delete("large/", "large0");
        SiteCalls.follow(b, a.endpoints(), false);
        awaitSame();

        List<WatchResponse> responses = watchFrom(revision(b));

        await().atMost(TIMEOUT).until(() -> responses.stream().anyMatch(WatchResponse::getCanceled));
        assertThat(responses).last().returns(revision(b) + 1, WatchResponse::getCompactRevision);
    }

    @Test
    void copy_sourceGotItsNewestRevisionWithoutEvents_isComplete() {
        fill("k", 100);
        fill("large/" + "x".repeat(10_000), 900);
        compact();
        delete("large/", "large0");
        SiteCalls.follow(b, a.endpoints(), false);
        awaitSame();
        SiteCalls.yieldTo(a, b);
        SiteCalls.lead(b);

        try (EmbeddedCluster c = EmbeddedCluster.start(1)) {
            SiteCalls.follow(c, b.endpoints(), false);

            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> keys(c).getKvsList().equals(keys(a).getKvsList()));
        }
    }

    @Test
    @Timeout(120)
    void switch_etcdHasJustWrittenALargeRevision_answers() throws IOException {
        try (EtcdLikeProxy etcd = new EtcdLikeProxy(a.channel(0), request -> {})) {
            SiteCalls.follow(b, List.of(etcd.endpoint()), false);

            await().atMost(TIMEOUT).untilAsserted(() -> {
                Calls.put(a.channel(0), "large", "x".repeat(1_200_000));
                put("second", 0);
                put("third", 0);
                awaitSame();
                // The deadline ends before the etcd has been quiet for long enough, so the response names its last
                // writes.
                assertThat(failureOfSwitch()).contains("written last");
            });
        }
    }

    private String failureOfSwitch() {
        try {
            return SiteCalls.sites(b)
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .lead(LeadSiteRequest.getDefaultInstance())
                    .toString();
        } catch (RuntimeException failed) {
            return failed.toString();
        }
    }

    @Test
    void lease_idIsGrantedAgain_hasItsNewTtl() {
        SiteCalls.follow(b, a.endpoints(), false);
        grant(7, 100);
        put("first", 7);
        put("first", 0); // so the revocation deletes nothing
        awaitSame();
        revoke(a, 7);
        grant(7, 600);
        put("second", 7);
        awaitSame();
        assertThat(grantedTtl(b, 7)).isEqualTo(600);

        b.stop(0);
        revoke(a, 7);
        grant(7, 900);
        put("third", 7);
        put("last", 0);
        compact();
        b.restart(0);
        awaitSame();

        assertThat(grantedTtl(b, 7)).as("after a copy").isEqualTo(900);
    }

    @Test
    void promotion_sourceHasRevokedALeaseWithoutKeys_doesNotReviveIt() {
        SiteCalls.follow(b, a.endpoints(), false);
        grant(7, 600);
        put("k", 0);
        awaitSame();
        SiteCalls.yieldTo(a, b);
        SiteCalls.lead(b);
        revoke(b, 7);
        b.kill(0);

        SiteCalls.promote(a, true);

        assertThat(grantedTtl(a, 7)).isZero();
    }

    private static RuntimeException refusal(Status status, KvError error) {
        return status.withDescription(error.text()).asRuntimeException();
    }

    private void awaitSame() {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> revision(b) == revision(a));
        assertThat(keys(b).getKvsList().equals(keys(a).getKvsList()))
                .as("same keys")
                .isTrue();
    }

    private static long revision(EmbeddedCluster site) {
        return kv(site).range(RangeRequest.newBuilder()
                        .setKey(ALL)
                        .setSerializable(true)
                        .build())
                .getHeader()
                .getRevision();
    }

    private static RangeResponse keys(EmbeddedCluster site) {
        return kv(site).withMaxInboundMessageSize(64 << 20)
                .range(RangeRequest.newBuilder()
                        .setKey(ALL)
                        .setRangeEnd(ALL)
                        .setSerializable(true)
                        .build());
    }

    /** Collects the responses of a watch at the standby. */
    private List<WatchResponse> watchFrom(long revision) {
        List<WatchResponse> responses = new CopyOnWriteArrayList<>();
        WatchGrpc.newStub(b.channel(0))
                .withMaxInboundMessageSize(64 << 20)
                .watch(new StreamObserver<>() {
                    @Override
                    public void onNext(WatchResponse response) {
                        responses.add(response);
                    }

                    @Override
                    public void onError(Throwable ended) {}

                    @Override
                    public void onCompleted() {}
                })
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(ALL)
                                .setRangeEnd(ALL)
                                .setStartRevision(revision))
                        .build());
        return responses;
    }

    private static KVGrpc.KVBlockingStub kv(EmbeddedCluster site) {
        return KVGrpc.newBlockingStub(site.channel(0)).withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void fill(String prefix, int keys) {
        for (int first = 0; first < keys; first += 100) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = first; i < first + 100; i++) {
                txn.addSuccess(RequestOp.newBuilder().setRequestPut(request(prefix + (100_000 + i), 0)));
            }
            kv(a).txn(txn.build());
        }
    }

    private static PutRequest request(String key, long lease) {
        return putRequest(key, "", lease);
    }

    private void put(String key, long lease) {
        kv(a).put(request(key, lease));
    }

    private void delete(String key, String end) {
        kv(a).deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(ByteString.copyFromUtf8(end))
                .build());
    }

    private void compact() {
        kv(a).compact(CompactionRequest.newBuilder().setRevision(revision(a)).build());
    }

    private void grant(long id, long ttl) {
        LeaseGrpc.newBlockingStub(a.channel(0))
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    private static void revoke(EmbeddedCluster site, long id) {
        LeaseGrpc.newBlockingStub(site.channel(0))
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private static long grantedTtl(EmbeddedCluster site, long id) {
        return LeaseGrpc.newBlockingStub(site.channel(0))
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build())
                .getGrantedTTL();
    }
}
