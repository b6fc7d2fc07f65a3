package io.lockstep.proto.range;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The header of a Range whose caller only pages through the keys. A member may then return fewer keys than the limit,
 * and count only those. etcd ignores the header.
 *
 * <p>If the member has found only deleted keys so far, it sets {@code more} with a {@code count} of 0. The only pair
 * then names the key at which to resume. {@link #read} hides such responses.
 */
public final class PageHeader {
    private static final Metadata.Key<String> KEY = Metadata.Key.of("lockstep-page", Metadata.ASCII_STRING_MARSHALLER);

    private PageHeader() {}

    public static void addTo(Metadata headers) {
        headers.put(KEY, "true");
    }

    public static boolean isIn(Metadata headers) {
        return "true".equals(headers.get(KEY));
    }

    public static KeyValue resumeAt(byte[] key) {
        return KeyValue.newBuilder().setKey(ByteString.copyFrom(key)).build();
    }

    /** Reads until a page has keys or is the last one. {@code send} must add the header. */
    public static CompletableFuture<RangeResponse> read(
            RangeRequest request, Function<RangeRequest, CompletableFuture<RangeResponse>> send) {
        return send.apply(request)
                .thenCompose(page -> page.getMore() && page.getCount() == 0 && page.getKvsCount() == 1
                        ? read(
                                request.toBuilder()
                                        .setKey(page.getKvs(0).getKey())
                                        .build(),
                                send)
                        : CompletableFuture.completedFuture(page));
    }
}
