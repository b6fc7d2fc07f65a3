package io.lockstep.node.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.lockstep.api.RangeRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PairBufferTest {
    private static final int KEYS = 60;
    private static final int[] VALUE_BYTES = {0, 100, 100, 110, 4_000, 4_000, 16_360, 40_000};

    @TempDir
    Path temp;

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("k" + (100 + number));
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 127, 4_096, 128 << 10})
    @Tag("full")
    void copy_ofAnySizesLimitAndRevision_hasTheBytesOfTheUsualResponse(int bufferBytes) {
        Random random = new Random(bufferBytes);
        try (WrittenStore store = new WrittenStore(temp)) {
            store.writer.storeLargeValuesApart();
            for (int step = 0; step < 150; step++) {
                change(store, random);
                RangeRequest request = RangeRequest.newBuilder()
                        .setKey(key(random.nextInt(KEYS)))
                        .setRangeEnd(key(KEYS))
                        .setLimit(random.nextInt(12))
                        .setRevision(store.writer.revisions().current() - (step % 4 == 3 ? 1 : 0))
                        .build();
                RangeExecutor ranges = store.writer.ranges(() -> {});

                RangeResult usual = ranges.execute(request, ResponseMemoryBudget.UNLIMITED);
                assertThat((Object) copied(ranges, request, bufferBytes))
                        .as("%s", request)
                        .isEqualTo(usual.toResponse().build().toByteString());
            }
        }
    }

    private static void change(WrittenStore store, Random random) {
        ByteString key = key(random.nextInt(KEYS));
        byte[] value = new byte[VALUE_BYTES[random.nextInt(VALUE_BYTES.length)] + random.nextInt(20)];
        random.nextBytes(value);
        store.writer.put(key, ByteString.copyFrom(value), 0, store.writer.newest(key));
        store.writer.commitCommand();
        store.writer.endBatch();
        store.batch.write();
    }

    private static ByteString copied(RangeExecutor ranges, RangeRequest request, int bufferBytes) {
        ByteBuffer all = ByteBuffer.allocateDirect(1 << 20);
        PairBuffer pairs = new PairBuffer(() -> {
            int start = all.position();
            return all.position(start + bufferBytes).slice(start, bufferBytes);
        });
        RangeResult rest = ranges.copy(request, pairs, ResponseMemoryBudget.UNLIMITED);
        return ByteString.copyFrom(all.clear(), pairs.sizeBytes())
                .concat(rest.toResponse().build().toByteString());
    }

    @ParameterizedTest
    @CsvSource({
        "limit: 500 revision: 3, true",
        "sort_order: ASCEND, true",
        "sort_order: DESCEND, false",
        "sort_target: MOD, false",
        "min_mod_revision: 2, false",
        "keys_only: true, false",
        "count_only: true, false"
    })
    void supports_onlyWholePairsInStoredOrder(String fields, boolean supported) throws IOException {
        RangeRequest request = TextFormat.parse("key: 'a' range_end: 'b' " + fields, RangeRequest.class);

        assertThat(PairBuffer.supports(request)).isEqualTo(supported);
    }
}
