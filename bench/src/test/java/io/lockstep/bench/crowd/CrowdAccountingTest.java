package io.lockstep.bench.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.PutRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.bench.http2.MessageDeframer;
import io.lockstep.harness.process.ProblemList;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class CrowdAccountingTest {
    @Test
    void deframer_withFramesOfAnyLength_findsEachMessage() {
        List<PutRequest> sent = List.of(Requests.put("a", 300), Requests.put("b", 1), PutRequest.getDefaultInstance());
        for (int length = 1; length < 400; length++) {
            ByteBuf stream = Unpooled.buffer();
            for (PutRequest message : sent) {
                ByteBuf frame = MessageDeframer.frame(message, ByteBufAllocator.DEFAULT);
                stream.writeBytes(frame);
                frame.release();
            }
            List<ByteString> found = new ArrayList<>();
            MessageDeframer deframer = new MessageDeframer(bytes -> found.add(ByteString.copyFrom(bytes)));
            while (stream.isReadable()) {
                deframer.accept(stream.readSlice(Math.min(length, stream.readableBytes())));
            }
            assertThat(found)
                    .isEqualTo(sent.stream().map(PutRequest::toByteString).toList());
        }
    }

    @Test
    void events_withGapsAndRepeats_countBoth() {
        EventSequence events = new EventSequence();
        for (long version : List.of(2, 3, 3, 6, 2)) {
            events.add(KeyValue.newBuilder()
                    .setVersion(version)
                    .setModRevision(10 * version)
                    .build());
        }
        assertThat(events.missed()).isEqualTo(3);
        assertThat(events.repeated()).isEqualTo(2);
        assertThat(events.revision()).isEqualTo(60);
    }

    @Test
    void tally_ofManyErrors_countsAllUnderABoundedNumberOfTexts() {
        CallTally tally = new CallTally();
        tally.countAll(2, CompletableFuture::completedFuture);
        tally.countAll(50, i -> refused("too many requests"));
        tally.countAll(FailureCounts.MAX_TEXTS + 5, i -> refused("error " + i));

        assertThat(tally.calls().served()).isEqualTo(2);
        assertThat(tally.calls().failed()).isEqualTo(FailureCounts.MAX_TEXTS + 55);
        assertThat(tally.calls().errors()).startsWith("50 x too many requests", "6 x other errors");
    }

    private static CompletableFuture<?> refused(String text) {
        return CompletableFuture.failedFuture(
                        Status.RESOURCE_EXHAUSTED.withDescription(text).asRuntimeException())
                .copy();
    }

    @ParameterizedTest
    @CsvSource({"0,0,0,0,true", "1,0,0,0,false", "0,1,0,0,false", "0,0,1,0,false", "0,0,0,1,false"})
    void failover_isMet_onlyWithoutAnyLoss(int leases, int missed, int repeated, int outOfMemory, boolean met) {
        Fleet.Losses losses = new Fleet.Losses(leases, missed, repeated, List.of());
        CrowdFailover.Result result =
                CrowdFailover.judge(List.of(2.0, 3.5, 1.0), ProblemList.NONE, losses, outOfMemory);
        assertThat(result.met()).isEqualTo(met);
        assertThat(result.worstSeconds()).isEqualTo(3.5);
    }

    @Test
    void failover_thatWasGivenUp_isMissedAndSaysSo() {
        CrowdFailover.Result result = CrowdFailover.judge(
                List.of(2.0), ProblemList.of("the end: too slow"), new Fleet.Losses(0, 0, 0, List.of()), 0);
        assertThat(result.met()).isFalse();
        assertThat(result.worstSeconds()).isInfinite();
        assertThat(result.text()).startsWith("back after 2.0 s; given up at the end: too slow; until then 0 leases");
    }
}
