package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeResponse;
import java.util.List;

/**
 * The result of a range read.
 *
 * @param revision the newest revision of the view that was read, even if the request named an older one
 * @param encodedKvs serialised {@code mvccpb.KeyValue} messages, ready to be copied into a response
 * @param count the number of keys in the whole range at the requested revision, regardless of the limit
 * @param more whether the limit left out any keys
 */
public record RangeResult(long revision, List<ByteString> encodedKvs, long count, boolean more) {
    /** Converts this result to a response without a header. */
    public RangeResponse.Builder toResponse() {
        RangeResponse.Builder response =
                RangeResponse.newBuilder().setCount(count).setMore(more);
        for (ByteString encoded : encodedKvs) {
            response.addKvs(StoredKeyValue.parse(encoded));
        }
        return response;
    }
}
