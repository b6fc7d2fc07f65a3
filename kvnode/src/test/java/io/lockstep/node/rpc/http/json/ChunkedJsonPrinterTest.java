package io.lockstep.node.rpc.http.json;

import static io.lockstep.fixtures.Requests.getRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.lockstep.node.state.mvcc.StoredKeys;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkedJsonPrinterTest {
    private static final ResponseHeader HEADER = ResponseHeader.newBuilder()
            .setMemberId(-3)
            .setRevision(77)
            .setStalenessMillis(5)
            .build();

    private static final RequestOp ALL = RequestOp.newBuilder()
            .setRequestRange(RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .setRangeEnd(ByteString.copyFromUtf8("l")))
            .build();

    @TempDir
    Path temp;

    /** Ranges in a transaction in a transaction, with values short enough to be printed at once and with ones that are not. */
    @ParameterizedTest(name = "strict: {0}")
    @ValueSource(booleans = {false, true})
    void response_inPieces_isTheTextOfTheWhole(boolean strict) throws Exception {
        for (int valueBytes : new int[] {0, 700, 90_000}) {
            try (StoredKeys keys = new StoredKeys(temp.resolve(Integer.toString(valueBytes)), 30, valueBytes)) {
                ReadView view = keys.view();
                RequestOp none = RequestOp.newBuilder()
                        .setRequestRange(getRequest("absent"))
                        .build();
                TxnRequest txn = TxnRequest.newBuilder()
                        .addSuccess(ALL)
                        .addSuccess(none)
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestTxn(TxnRequest.newBuilder().addSuccess(ALL)))
                        .build();
                TxnResponse whole = view.readTxn(txn).toBuilder()
                        .setHeader(
                                strict
                                        ? HEADER.toBuilder()
                                                .clearStalenessMillis()
                                                .build()
                                        : HEADER)
                        .build();
                ResponseSpillFile file = ResponseSpillFile.create(temp.resolve("answer"), bytes -> {});
                try (SpilledResponse spilled = view.write(txn, HEADER, file)) {
                    assertThat(text(new ChunkedJsonPrinter(spilled, TxnResponse.getDefaultInstance(), strict)))
                            .isEqualTo(GatewayJson.print(whole));
                }
                view.close();
            }
        }
    }

    @Test
    void listOfScalars_inPieces_isTheTextOfTheWhole() throws IOException {
        LeaseTimeToLiveResponse whole = LeaseTimeToLiveResponse.newBuilder()
                .setID(7)
                .addKeys(ByteString.copyFromUtf8("a"))
                .addKeys(ByteString.copyFromUtf8("b"))
                .build();
        ResponseSpillFile file = ResponseSpillFile.create(temp.resolve("answer"), bytes -> {});
        try (SpilledResponse spilled = SpilledResponse.ofParts(file, parts -> parts.accept(whole))) {
            assertThat(text(new ChunkedJsonPrinter(spilled, whole, false))).isEqualTo(GatewayJson.print(whole));
        }
    }

    private static String text(ChunkedJsonPrinter json) {
        StringBuilder text = new StringBuilder();
        while (json.hasNext()) {
            text.append(json.next());
        }
        return text.toString();
    }
}
