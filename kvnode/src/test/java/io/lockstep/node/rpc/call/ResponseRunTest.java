package io.lockstep.node.rpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.lockstep.api.RangeResponse;
import java.lang.ref.WeakReference;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseRunTest {
    private static ResponseRun run(long count) {
        return ResponseRun.of(RangeResponse.newBuilder().setCount(count).build(), List.of());
    }

    @Test
    void responsesOf_afterItHasReturnedAMessage_doesNotKeepItInMemory() {
        Iterator<ResponseRun.Response> responses = ResponseRun.responsesOf(List.of(run(1), run(2)));
        WeakReference<Message> first = new WeakReference<>(responses.next().head());

        await().until(() -> {
            System.gc();
            return first.refersTo(null);
        });

        assertThat(responses.next().head()).isEqualTo(run(2).head());
    }
}
