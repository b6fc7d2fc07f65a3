package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.apply.ChangingState;
import io.lockstep.node.state.mvcc.ReadView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chunks of a real state, which changes between them. */
class RangeChunkReaderTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setClusterId(7).build();
    private static final int KEYS = 40;
    private static final RangeRequest ALL = range("k", "l").build();

    @TempDir
    Path directory;

    private ChangingState state;

    @BeforeEach
    void fill() {
        state = new ChangingState(directory);
        for (int key = 0; key < KEYS; key++) {
            state.put("k" + (100 + key), "v".repeat(RangeChunkReader.CHUNK_BYTES / 4));
        }
    }

    @AfterEach
    void close() {
        state.close();
    }

    private static RangeRequest.Builder range(String key, String end) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setRangeEnd(ByteString.copyFromUtf8(end));
    }

    private RangeResponse whole(RangeRequest request) {
        try (ReadView view = state.view()) {
            return view.range(request).toResponse().setHeader(HEADER).build();
        }
    }

    private List<RangeResponse> chunks(RangeRequest request, Runnable afterTheFirst) {
        List<RangeResponse> all = new ArrayList<>();
        try (RangeChunkReader chunks = new RangeChunkReader(request, state.view(), HEADER)) {
            while (chunks.hasNext()) {
                try (ReadView newest = state.view()) {
                    all.add(chunks.next(newest));
                }
                if (all.size() == 1) {
                    afterTheFirst.run();
                }
            }
        }
        return all;
    }

    /** Also checks what Kubernetes demands of the chunks before the last. */
    private static RangeResponse merged(List<RangeResponse> chunks) {
        RangeResponse.Builder merged = RangeResponse.newBuilder();
        for (RangeResponse chunk : chunks) {
            assertThat(merged.hasHeader() || merged.getMore() || merged.getCount() != 0)
                    .isFalse();
            assertThat(chunk.getKvsCount() > 0 || chunks.size() == 1).isTrue();
            merged.mergeFrom(chunk);
        }
        return merged.build();
    }

    private void change() {
        state.put("k130", "newer");
        state.put("k1305", "added");
        state.delete("k135");
    }

    @Test
    void anyRequest_merged_equalsRange() {
        change();
        for (RangeRequest.Builder keys :
                List.of(range("k", "l"), range("k110", "\0"), range("k101", ""), range("x", "y"), range("l", "k"))) {
            for (long limit : List.of(-1L, 0L, 1L, 4L, 5L, 8L, KEYS - 1L, (long) KEYS, KEYS + 1L)) {
                for (long revision : List.of(0L, 30L)) {
                    RangeRequest plain =
                            keys.setLimit(limit).setRevision(revision).build();
                    for (RangeRequest request : List.of(
                            plain,
                            plain.toBuilder().setKeysOnly(true).build(),
                            plain.toBuilder().setCountOnly(true).build())) {
                        assertThat(merged(chunks(request, () -> {})).equals(whole(request)))
                                .as("%s", request)
                                .isTrue();
                    }
                }
            }
        }
    }

    @Test
    void longRange_isCutByBytes() {
        assertThat(chunks(ALL, () -> {}))
                .extracting(RangeResponse::getKvsCount)
                .hasSize(KEYS / 4)
                .containsOnly(4);
    }

    @Test
    void changesAndCompaction_duringTheRead_areNotSeen() {
        RangeResponse before = whole(ALL);

        List<RangeResponse> chunks = chunks(ALL, () -> {
            change();
            state.compact();
        });

        assertThat(merged(chunks).equals(before)).isTrue();
    }

    @Test
    void viewCutOff_theRestComesFromANewerOneAtTheSameRevision() {
        RangeRequest request = ALL.toBuilder().setLimit(KEYS - 2).build();
        RangeResponse before = whole(request);

        List<RangeResponse> chunks = chunks(request, () -> {
            change();
            state.put("k200", "one more to count");
            state.cutOffOldViews();
        });

        assertThat(merged(chunks).equals(before)).isTrue();
    }

    @Test
    void viewCutOffAndRevisionCompacted_fails() {
        assertThatThrownBy(() -> chunks(ALL, () -> {
                    change();
                    state.compact();
                    state.cutOffOldViews();
                }))
                .hasMessage(KvError.COMPACTED.text());
    }

    /** Only the first 512 bytes of a row are copied: keys and values of the sizes around that, with and without a lease behind them. */
    @Test
    void keysOnly_ofRowsOfAnyShape_lacksNothingButTheValueAndTheLease() {
        long lease = state.grant();
        for (int size = 485; size < 520; size++) {
            for (long attached : List.of(0L, lease)) {
                state.put("m" + size + "/" + attached, "v".repeat(size - 10), attached);
                state.put(("m" + attached).repeat(size).substring(0, size), "v".repeat(size % 2 * 1_000), attached);
            }
        }
        RangeRequest request = range("k", "n").build();
        List<KeyValue> expected = whole(request).getKvsList().stream()
                .map(kv -> kv.toBuilder().clearValue().clearLease().build())
                .toList();
        RangeRequest keysOnly = request.toBuilder().setKeysOnly(true).build();

        assertThat(whole(request).getKvsList()).hasSize(KEYS + 140).anyMatch(kv -> kv.getLease() == lease);
        assertThat(whole(keysOnly).getKvsList()).isEqualTo(expected);
        assertThat(merged(chunks(keysOnly, () -> {})).getKvsList()).isEqualTo(expected);
    }
}
