package io.lockstep.node.rpc.response;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.state.mvcc.RangeResult;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.StoredKeys;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OffHeapResponseTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(7).build();
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();

    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);
    private final OffHeapResponse response = new OffHeapResponse(memory);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100})
    void response_afterADiscardedOne_isWholeAndHoldsOnlyItsSize(int count, @TempDir Path temp) throws IOException {
        try (StoredKeys keys = new StoredKeys(temp, count, 4_000);
                ReadView view = keys.view()) {
            view.rangeInto(ALL, response.open(), 1);
            response.discard();
            assertThat(response.take()).isNull();

            RangeResult rest = view.rangeInto(ALL, response.open(), 1 << 20);
            int size = response.finish(rest.toResponse().setHeader(HEADER).build());
            ByteBuf message = response.take();

            assertThat(ByteBufUtil.getBytes(message))
                    .hasSize(size)
                    .isEqualTo(view.range(ALL)
                            .toResponse()
                            .setHeader(HEADER)
                            .build()
                            .toByteArray());
            assertThat(memory.metric().usedDirectMemory()).isEqualTo(size);
            message.release();
            assertThat(memory.metric().usedDirectMemory()).isZero();
        }
    }
}
