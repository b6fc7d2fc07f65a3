package io.lockstep.node.rpc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.lockstep.api.RangeResponse;
import io.lockstep.node.rpc.response.EncodedRangeResponse;
import io.lockstep.node.state.mvcc.RangeResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Serialises a range's response by copying the stored bytes, without parsing or building any KeyValue. */
final class RangeResponseMarshaller implements Marshaller<EncodedRangeResponse> {
    /** Small, because only a value that exceeds the buffer reaches the target without passing through it. */
    private static final int BUFFER_BYTES = 1024;

    @Override
    public InputStream stream(EncodedRangeResponse response) {
        return new ResponseStream(response);
    }

    @Override
    public EncodedRangeResponse parse(InputStream stream) {
        throw new UnsupportedOperationException("this marshaller can only write responses, not parse them");
    }

    /** The stream of a response. gRPC asks for its length, and then drains it straight into its own buffers. */
    private static final class ResponseStream extends InputStream implements Drainable, KnownLength {
        private final EncodedRangeResponse response;
        private final int sizeBytes;
        private boolean drained;

        /** The serialised response. Built only for a reader that does not consume the whole response in one call. */
        private @Nullable InputStream copy;

        ResponseStream(EncodedRangeResponse response) {
            this.response = response;
            this.sizeBytes = response.sizeBytes();
        }

        @Override
        public int available() throws IOException {
            return copy != null ? copy.available() : drained ? 0 : sizeBytes;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            if (copy != null) {
                return Math.toIntExact(copy.transferTo(target));
            }
            if (drained) {
                return 0;
            }
            drained = true;
            CodedOutputStream out = CodedOutputStream.newInstance(target, Math.min(sizeBytes, BUFFER_BYTES));
            write(response, out);
            out.flush();
            return sizeBytes;
        }

        @Override
        public int read() throws IOException {
            return copied().read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (copy == null && !drained && length >= sizeBytes) {
                drained = true;
                write(response, CodedOutputStream.newInstance(target, offset, sizeBytes));
                return sizeBytes;
            }
            return copied().read(target, offset, length);
        }

        private InputStream copied() {
            if (copy == null) {
                byte[] bytes = new byte[drained ? 0 : sizeBytes];
                if (!drained) {
                    try {
                        write(response, CodedOutputStream.newInstance(bytes));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
                copy = new ByteArrayInputStream(bytes);
            }
            return copy;
        }
    }

    /** A nested message and a bytes field look the same on the wire, so a serialised KeyValue is written as bytes. */
    private static void write(EncodedRangeResponse response, CodedOutputStream out) throws IOException {
        RangeResult result = response.result();
        out.writeMessage(RangeResponse.HEADER_FIELD_NUMBER, response.header());
        for (ByteString kv : result.encodedKvs()) {
            out.writeBytes(RangeResponse.KVS_FIELD_NUMBER, kv);
        }
        if (result.more()) {
            out.writeBool(RangeResponse.MORE_FIELD_NUMBER, true);
        }
        if (result.count() != 0) {
            out.writeInt64(RangeResponse.COUNT_FIELD_NUMBER, result.count());
        }
    }
}
