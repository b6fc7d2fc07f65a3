package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Drainable;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.fixtures.SeededInputs;
import io.lockstep.node.rpc.response.EncodedRangeResponse;
import io.lockstep.node.state.mvcc.RangeResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RangeResponseMarshallerTest {
    private final RangeResponseMarshaller marshaller = new RangeResponseMarshaller();

    @Test
    void response_drainedOrRead_isTheSameMessage() {
        SeededInputs.forEach(
                200,
                random -> assertSameMessage(
                        values(random),
                        SeededInputs.anyLong(random),
                        SeededInputs.anyLong(random),
                        random.nextBoolean()));
    }

    private static List<byte[]> values(Random random) {
        return Stream.generate(() -> value(random)).limit(size(random)).toList();
    }

    private static byte[] value(Random random) {
        byte[] value = new byte[size(random)];
        random.nextBytes(value);
        return value;
    }

    /** Sizes are often 0, and some need a second byte as a varint. */
    private static int size(Random random) {
        return random.nextInt(1 << random.nextInt(9));
    }

    private void assertSameMessage(List<byte[]> values, long revision, long count, boolean more) throws IOException {
        List<KeyValue> kvs = values.stream()
                .map(value -> KeyValue.newBuilder()
                        .setKey(ByteString.copyFrom(value))
                        .setValue(ByteString.copyFrom(value))
                        .setModRevision(revision)
                        .build())
                .toList();
        ResponseHeader header = ResponseHeader.newBuilder()
                .setRevision(revision)
                .setMemberId(-1)
                .build();
        EncodedRangeResponse response = EncodedRangeResponse.of(
                header,
                new RangeResult(
                        revision, kvs.stream().map(KeyValue::toByteString).toList(), count, more));

        InputStream drained = marshaller.stream(response);
        int announced = drained.available();
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        int written = ((Drainable) drained).drainTo(target);
        byte[] read = marshaller.stream(response).readAllBytes();

        assertThat(RangeResponse.parseFrom(target.toByteArray()))
                .isEqualTo(RangeResponse.newBuilder()
                        .setHeader(header)
                        .addAllKvs(kvs)
                        .setCount(count)
                        .setMore(more)
                        .build());
        assertThat(read).isEqualTo(target.toByteArray());
        assertThat(announced).isEqualTo(written).isEqualTo(target.size());
        assertThat(drained.available()).isZero();
    }
}
