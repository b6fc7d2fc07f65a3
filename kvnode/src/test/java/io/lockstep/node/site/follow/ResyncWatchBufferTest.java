package io.lockstep.node.site.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.site.source.SourceWatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResyncWatchBufferTest {
    private static final int REVISION = 8;

    private final SourceWatch watch = new SourceWatch(new Received(), () -> {});
    private final ResyncWatchBuffer resyncBuffer = new ResyncWatchBuffer(REVISION);
    private final Received follower = new Received();

    private static final class Received implements SourceWatch.Listener {
        final List<WatchResponse> responses = new ArrayList<>();

        @Override
        public void onResponse(SourceWatch from, WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onEnd(Status status) {}
    }

    private static WatchResponse response(int revision, int bytes) {
        KeyValue key = KeyValue.newBuilder()
                .setModRevision(revision)
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
        return WatchResponse.newBuilder()
                .addEvents(Event.newBuilder().setKv(key))
                .build();
    }

    @Test
    void responsesDuringTheCopy_reachTheFollowerOneByOne_thenThoseAfterIt() {
        resyncBuffer.setWatch(watch);
        resyncBuffer.onResponse(watch, response(8, 1));
        resyncBuffer.onResponse(watch, response(9, 1));

        assertThat(resyncBuffer.continueFor(follower, REVISION)).isSameAs(watch);
        assertThat(follower.responses).containsExactly(response(8, 1));
        resyncBuffer.next();
        resyncBuffer.next();
        assertThat(follower.responses).containsExactly(response(8, 1), response(9, 1));
        resyncBuffer.onResponse(watch, response(10, 1));
        resyncBuffer.onResponse(watch, response(11, 1));
        assertThat(follower.responses).as("only when it asks for more").hasSize(3);
    }

    @Test
    void moreThanMemoryHolds_endsTheWatch() {
        resyncBuffer.setWatch(watch);
        resyncBuffer.onResponse(watch, response(8, 1 << 20));
        resyncBuffer.onResponse(watch, response(9, (int) ResyncWatchBuffer.MAX_BYTES));
        assertThat(resyncBuffer.continueFor(follower, REVISION)).isNull();
    }

    @Test
    void siteAtAnotherRevision_doesNotContinue() {
        resyncBuffer.setWatch(watch);
        resyncBuffer.onResponse(watch, response(8, 1));
        assertThat(resyncBuffer.continueFor(follower, REVISION + 1)).isNull();
        assertThat(follower.responses).isEmpty();
    }

    @Test
    void tinyEvents_countWithTheirHeap() {
        resyncBuffer.setWatch(watch);
        List<Event> events = Collections.nCopies(
                (int) ResyncWatchBuffer.MAX_BYTES / 100, response(8, 0).getEvents(0));
        resyncBuffer.onResponse(
                watch, WatchResponse.newBuilder().addAllEvents(events).build());
        assertThat(resyncBuffer.continueFor(follower, REVISION)).isNull();
    }
}
