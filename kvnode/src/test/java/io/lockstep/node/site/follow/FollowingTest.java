package io.lockstep.node.site.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.loops.EventLoops;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.site.SiteRecord;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@Tag("full")
class FollowingTest {
    @Test
    void watchOfTheCopy_hasEnded_changesArriveByANewOne() throws Exception {
        BusySite site = new BusySite();
        EarlyWatch ended = new EarlyWatch(2);
        ended.close();
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (EmbeddedCluster source = EmbeddedCluster.start(1);
                EventLoops loops = new EventLoops(1, "following-test");
                SourceClient client = new SourceClient(source.endpoints(), SiteAccess.NONE, loops, new LongAdder())) {
            var unused = KVGrpc.newBlockingStub(source.channel(0))
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k"))
                            .build());
            Link link = new Link(site, client, SiteRecord.getDefaultInstance(), new LeaseTtls(client));

            Following following = new Following(link, thread, ended, false);

            assertThat(site.firstProposed.get(20, TimeUnit.SECONDS).getFollow().getEventsList())
                    .hasSize(1);
            thread.submit(following::stop).get();
        } finally {
            thread.shutdown();
        }
    }
}
