package io.lockstep.node.rpc.http.json;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.WatchRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonRequestParserTest {
    private static void read(String call, String json) {
        Message.Builder request = switch (call) {
            case "txn" -> TxnRequest.newBuilder();
            case "grant" -> LeaseGrantRequest.newBuilder();
            case "delete" -> DeleteRangeRequest.newBuilder();
            default -> WatchRequest.newBuilder();
        };
        JsonRequestParser.merge(ByteString.copyFromUtf8(json), request);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        txn    | {"compares":[{"key":"YQ=="}],"success":[]}            | compare must be given
        txn    | {"success":[{"request_txn":{"if":[]}}]}               | success.request_txn.compare must be given
        txn    | {"compare":[{"key":"YQ==","mod_revision":2}]}         | compare.target must be MOD in
        txn    | {"compare":[{"target":"CREATE","value":"YQ=="}]}      | compare.target must be VALUE in
        txn    | {"compare":[{"target":"MOD","modrevision":2}]}        | compare.mod_revision must be given
        grant  | {"ttl":600}                                           | TTL must be given
        delete | {"key":"YQ==","prefix":true}                          | range_end must be given
        watch  | {"key":"YQ=="}                                        | create_request must be given
        watch  | {"create_request":{"key":"YQ==","start-revision":2}}  | create_request.start_revision must be given
        """)
    void request_thatWouldDoSomethingElse_isRefused(String call, String json, String why) {
        assertThatThrownBy(() -> read(call, json)).hasMessageContaining(why);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        txn    | {"compare":[{"target":1,"key":"YQ==","TargetUnion":null}],"success":[{"Request":{}}],"retry":3}
        txn    | {"compare":[{"key":"YQ==","create_revision":0},{"target":"LEASE","lease":7},{"version":1}]}
        txn    | {"compare":[],"success":[],"retry":3}
        grant  | {"ttl":600,"TTL":600,"id":null}
        delete | {"key":"YQ==","prefix":false,"timeout":5}
        delete | {"key":"YQ==","prefix":true,"range_end":"Yg=="}
        watch  | {"cancel_request":{},"note":1}
        """)
    void request_withHarmlessExtras_isRead(String call, String json) {
        assertThatNoException().isThrownBy(() -> read(call, json));
    }
}
