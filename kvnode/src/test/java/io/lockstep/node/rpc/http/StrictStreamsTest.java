package io.lockstep.node.rpc.http;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.JsonPaths.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.ResponseHeader;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.port.TestPort;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** {@code --strict-json} on the streams of the gateway. */
class StrictStreamsTest {
    private static final String PLAIN = "{\"create_request\":{\"key\":\"YQ==\"}}";

    /** Answers once, as a member of a standby would. */
    private record OneResponse(StreamCall<WatchResponse> call) implements StreamListener<WatchRequest> {
        @Override
        public CompletableFuture<?> onRequest(WatchRequest request) {
            call.send(WatchResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setRevision(7).setStandby(true))
                    .setTimeline(9)
                    .build());
            return StreamRpc.DONE;
        }

        @Override
        public void onHalfClose() {
            call.end();
        }

        @Override
        public void onEnd() {}
    }

    private static String watch(boolean strict, String body, String... headers) throws Exception {
        RpcMethodTable table = new RpcMethodTable(
                List.of(new StreamRpc<>(WatchGrpc.getWatchMethod(), KEYS, json("watch"), 1, OneResponse::new)));
        try (TestPort port = new TestPort(new HttpAccessConfig(List.of(), List.of(), true, strict), table)) {
            return port.send("POST", "/v3/watch", body, headers).body();
        }
    }

    @Test
    void stream_ofAClientOfEtcd_hasLockstepsFieldsOnlyWithoutTheSetting() throws Exception {
        assertThat(watch(true, PLAIN)).isEqualTo("{\"result\":{\"header\":{\"revision\":\"7\"}}}\n");
        assertThat(watch(false, PLAIN)).contains("standby", "timeline");
    }

    @Test
    void stream_withAnOptionOfLockstep_hasItsFields() throws Exception {
        assertThat(watch(true, "{\"create_request\":{\"key\":\"YQ==\",\"with_timeline\":true}}"))
                .contains("standby", "timeline");
        assertThat(watch(true, PLAIN, "Lockstep-Max-Staleness", "1s")).contains("standby", "timeline");
    }
}
