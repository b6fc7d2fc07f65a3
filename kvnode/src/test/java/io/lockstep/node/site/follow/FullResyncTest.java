package io.lockstep.node.site.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

class FullResyncTest {
    private static final int MANY = 3_000;

    @Test
    void siteThatIsTooBusy_getsAllPiecesInTheirOrder() throws Exception {
        BusySite site = new BusySite();
        try (EventLoops loops = new EventLoops(1, "copy-test");
                SourceClient nobody =
                        new SourceClient(List.of("127.0.0.1:1"), SiteAccess.NONE, loops, new LongAdder())) {
            ResyncKeyTransfer transfer = new ResyncKeyTransfer(new ReplicationContext(
                    site,
                    nobody,
                    SiteRecord.getDefaultInstance(),
                    new LeaseTtlCache(nobody),
                    new WatchSilenceBackoff()));
            transfer.begin(7);
            for (int i = 0; i < MANY; i++) {
                transfer.delete(ByteString.copyFromUtf8("k" + i));
            }
            transfer.finish();
            transfer.complete(List.of());
        }
        assertThat(site.placed).extracting(Place::getPreviousPieces).containsExactly(0L, 1L, 2L);
        assertThat(site.placed.get(2).hasComplete()).isTrue();
    }
}
