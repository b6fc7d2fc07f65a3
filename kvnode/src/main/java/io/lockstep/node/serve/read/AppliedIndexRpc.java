package io.lockstep.node.serve.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.forward.AppliedRequest;
import io.lockstep.proto.forward.AppliedResponse;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The peer RPC with which one member asks for another member's applied index. The request specifies an index and a
 * maximum wait. The other member responds as soon as it has applied that index, or when the wait is over.
 */
public final class AppliedIndexRpc {
    private AppliedIndexRpc() {}

    public static ByteString request(long index, Duration wait) {
        return AppliedRequest.newBuilder()
                .setIndex(index)
                .setWaitMillis((int) wait.toMillis())
                .build()
                .toByteString();
    }

    public static long parseResponse(ByteString response) {
        try {
            return AppliedResponse.parseFrom(response).getIndex();
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Answers another member's request for this node's applied index. */
    public static CompletableFuture<ByteString> answer(ReadGate reads, ByteString payload) {
        try {
            AppliedRequest request = AppliedRequest.parseFrom(payload);
            long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.getWaitMillis());
            return reads.awaitApplied(request.getIndex(), deadlineNanos).handle((reached, failure) -> {
                if (failure != null && !isTimeout(failure)) {
                    throw new CompletionException(failure);
                }
                return AppliedResponse.newBuilder()
                        .setIndex(reads.appliedIndex())
                        .build()
                        .toByteString();
            });
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static boolean isTimeout(Throwable failure) {
        return KvException.causeOf(failure) instanceof KvException why && why.error() == KvError.TIMEOUT;
    }
}
