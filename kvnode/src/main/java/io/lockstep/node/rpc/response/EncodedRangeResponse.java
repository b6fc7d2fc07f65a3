package io.lockstep.node.rpc.response;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.state.mvcc.RangeResult;

/** A {@code RangeResponse} whose key-value pairs are still serialised, as the store returned them. */
public record EncodedRangeResponse(ResponseHeader header, RangeResult result, int sizeBytes) implements SizedResponse {
    public static EncodedRangeResponse of(ResponseHeader header, RangeResult result) {
        return new EncodedRangeResponse(header, result, size(header, result));
    }

    private static int size(ResponseHeader header, RangeResult result) {
        long size = CodedOutputStream.computeMessageSize(RangeResponse.HEADER_FIELD_NUMBER, header);
        for (ByteString kv : result.encodedKvs()) {
            size += CodedOutputStream.computeBytesSize(RangeResponse.KVS_FIELD_NUMBER, kv);
        }
        if (result.more()) {
            size += CodedOutputStream.computeBoolSize(RangeResponse.MORE_FIELD_NUMBER, true);
        }
        if (result.count() != 0) {
            size += CodedOutputStream.computeInt64Size(RangeResponse.COUNT_FIELD_NUMBER, result.count());
        }
        return Math.toIntExact(size);
    }
}
