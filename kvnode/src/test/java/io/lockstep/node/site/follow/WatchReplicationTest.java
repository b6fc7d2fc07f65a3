package io.lockstep.node.site.follow;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.KVGrpc;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class WatchReplicationTest {
    private final BusySite site = new BusySite();
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final EmbeddedCluster source = EmbeddedCluster.start(1);
    private final EventLoops loops = new EventLoops(1, "following-test");
    private final SourceClient client = new SourceClient(source.endpoints(), SiteAccess.NONE, loops, new LongAdder());

    /** A new cluster begins its first timeline a moment after it serves, and a new timeline ends an attempt. */
    @BeforeEach
    void awaitTimeline() {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> client.head(SourceClient.RESPONSE_TIMEOUT).get().timeline() != 0);
    }

    @AfterEach
    void close() {
        thread.shutdown();
        client.close();
        loops.close();
        source.close();
    }

    private WatchReplication followPutOf(String key, @Nullable ResyncWatchBuffer resyncBuffer) {
        KVGrpc.newBlockingStub(source.channel(0)).put(putRequest(key));
        ReplicationContext context = new ReplicationContext(
                site, client, SiteRecord.getDefaultInstance(), new LeaseTtlCache(client), new WatchSilenceBackoff());
        return new WatchReplication(context, thread, resyncBuffer, false);
    }

    @Test
    void watchOfTheCopy_hasEnded_changesArriveByANewOne() throws Exception {
        ResyncWatchBuffer ended = new ResyncWatchBuffer(2);
        ended.close();

        WatchReplication replication = followPutOf("k", ended);

        assertThat(site.firstProposed.get(20, TimeUnit.SECONDS).getFollow().getEventsList())
                .hasSize(1);
        assertThat(site.askedForRows).isNotDone();
        thread.submit(replication::stop).get();
    }

    @Test
    void revisionWithASharedKey_isProposedOnlyAfterItsRows() throws Exception {
        WatchReplication replication = followPutOf("shared/k", null);
        CompletableFuture.anyOf(site.askedForRows, site.firstProposed).get(20, TimeUnit.SECONDS);
        thread.submit(() -> {}).get();
        assertThat(site.firstProposed).as("S11: a revision before its rows").isNotDone();

        site.rows.complete(2L);

        assertThat(site.firstProposed.get(20, TimeUnit.SECONDS).hasFollow()).isTrue();
        thread.submit(replication::stop).get();
    }
}
