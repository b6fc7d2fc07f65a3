package io.lockstep.node.rpc.http.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.WatchRequest;
import io.lockstep.node.rpc.ErrorMapping;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Any body is refused as unreadable, or gives a request that survives printing and reading. A stream has the same objects, however
 * the network cuts it.
 */
public final class JsonFuzzTest {
    private static final int MAX_BYTES = 1 << 20;
    private static final List<Message> REQUESTS = List.of(
            TxnRequest.getDefaultInstance(),
            WatchRequest.getDefaultInstance(),
            AuthRoleGrantPermissionRequest.getDefaultInstance(),
            MemberAddRequest.getDefaultInstance());

    /** One for each of the requests, in their order. */
    public static List<byte[]> samples() {
        return Stream.of(
                        """
                        {"compare":[{"key":"YQ==","target":"MOD","result":1,"modRevision":"7"}],
                         "success":[{"request_put":{"key":"YQ","value":"-_8=","lease":-1,"prev_kv":true}},
                                    {"requestTxn":{"failure":[{"request_delete_range":{"key":"AA==","range_end":null}}]}}],
                         "failure":[{"request_range":{"key":"YQ==","limit":1e2,"sort_order":"DESCEND"}}],"unknown":[{},1.5]}""",
                        "{\"create_request\":{\"key\":\"YQ==\",\"filters\":[\"NOPUT\",1],\"start_revision\":\"3\"}} {\"progress_request\":{}}",
                        "{\"name\":\"r\\u00e9\\ud83d\\ude00\\n\\\"\",\"perm\":{\"permType\":\"READWRITE\",\"key\":\"YQ==\"}}",
                        "{\"peerURLs\":[\"http://a:1\",\"\"],\"isLearner\":true}")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        assertThat(objects(input, 1)).isEqualTo(objects(input, Math.max(1, input.length)));
        for (Message prototype : REQUESTS) {
            Message request;
            try {
                request = GatewayJson.parse(ByteString.copyFrom(input), prototype, MAX_BYTES);
            } catch (ErrorMapping.Unreadable refused) {
                continue;
            }
            Message again =
                    GatewayJson.parse(ByteString.copyFromUtf8(GatewayJson.print(request)), prototype, MAX_BYTES);
            assertThat(again.toByteString()).isEqualTo(request.toByteString());
        }
    }

    /** An empty one stands for the refusal. */
    private static List<ByteString> objects(byte[] input, int pieceBytes) {
        JsonObjectSplitter stream = new JsonObjectSplitter(MAX_BYTES);
        List<ByteString> found = new ArrayList<>();
        try {
            for (int at = 0; at < input.length; at += pieceBytes) {
                ByteBuf piece = Unpooled.wrappedBuffer(input, at, pieceBytes);
                for (ByteString object = stream.next(piece); object != null; object = stream.next(piece)) {
                    found.add(object);
                }
            }
        } catch (ErrorMapping.Unreadable refused) {
            found.add(ByteString.EMPTY);
        }
        return found;
    }

    @Test
    void samples_areRead() {
        for (int i = 0; i < REQUESTS.size(); i++) {
            byte[] sample = samples().get(i);
            Message request = GatewayJson.parse(objects(sample, 1).get(0), REQUESTS.get(i), MAX_BYTES);
            assertThat(request).isNotEqualTo(REQUESTS.get(i));
            fuzzerTestOneInput(sample);
        }
    }
}
