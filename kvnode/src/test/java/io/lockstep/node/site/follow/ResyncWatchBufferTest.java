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
        final List<WatchResponse> answers = new ArrayList<>();

        @Override
        public void onAnswer(SourceWatch from, WatchResponse answer) {
            answers.add(answer);
        }

        @Override
        public void onEnd(Status status) {}
    }

    private static WatchResponse answer(int revision, int bytes) {
        KeyValue key = KeyValue.newBuilder()
                .setModRevision(revision)
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
        return WatchResponse.newBuilder()
                .addEvents(Event.newBuilder().setKv(key))
                .build();
    }

    @Test
    void answersDuringTheCopy_reachTheFollowerOneByOne_thenThoseAfterIt() {
        resyncBuffer.setWatch(watch);
        resyncBuffer.onAnswer(watch, answer(8, 1));
        resyncBuffer.onAnswer(watch, answer(9, 1));

        assertThat(resyncBuffer.continueFor(follower, REVISION)).isSameAs(watch);
        assertThat(follower.answers).containsExactly(answer(8, 1));
        resyncBuffer.next();
        resyncBuffer.next();
        assertThat(follower.answers).containsExactly(answer(8, 1), answer(9, 1));
        resyncBuffer.onAnswer(watch, answer(10, 1));
        resyncBuffer.onAnswer(watch, answer(11, 1));
        assertThat(follower.answers).as("only when it asks for more").hasSize(3);
    }

    @Test
    void moreThanMemoryHolds_endsTheWatch() {
        resyncBuffer.setWatch(watch);
        resyncBuffer.onAnswer(watch, answer(8, 1 << 20));
        resyncBuffer.onAnswer(watch, answer(9, (int) ResyncWatchBuffer.MAX_BYTES));
        assertThat(resyncBuffer.continueFor(follower, REVISION)).isNull();
    }

    @Test
    void siteAtAnotherRevision_doesNotContinue() {
        resyncBuffer.setWatch(watch);
        resyncBuffer.onAnswer(watch, answer(8, 1));
        assertThat(resyncBuffer.continueFor(follower, REVISION + 1)).isNull();
        assertThat(follower.answers).isEmpty();
    }

    @Test
    void tinyEvents_countWithTheirHeap() {
        resyncBuffer.setWatch(watch);
        List<Event> events = Collections.nCopies(
                (int) ResyncWatchBuffer.MAX_BYTES / 100, answer(8, 0).getEvents(0));
        resyncBuffer.onAnswer(
                watch, WatchResponse.newBuilder().addAllEvents(events).build());
        assertThat(resyncBuffer.continueFor(follower, REVISION)).isNull();
    }
}
