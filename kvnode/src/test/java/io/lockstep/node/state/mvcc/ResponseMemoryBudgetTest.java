package io.lockstep.node.state.mvcc;

import static io.lockstep.fixtures.Requests.getRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.OpenDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResponseMemoryBudgetTest {
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 10_000;

    @TempDir
    Path temp;

    private OpenDatabase opened;
    private RangeExecutor ranges;

    @BeforeEach
    void fill() {
        opened = OpenDatabase.in(temp);
        ApplyBatch batch = new ApplyBatch(opened.database());
        MvccWriter writer = new MvccWriter(batch, RevisionBounds.NEW_STORE, 8 << 20);
        ByteString value = ByteString.copyFrom(new byte[VALUE_BYTES]);
        for (int i = 0; i < KEYS; i++) {
            ByteString key = ByteString.copyFromUtf8(String.format("k%02d", i));
            writer.put(key, value, 0, writer.newest(key));
            writer.commitCommand();
        }
        batch.write();
        ranges = new RangeExecutor(opened.database(), writer.revisions(), range -> KEYS, () -> {});
    }

    @AfterEach
    void close() {
        opened.close();
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l"));
    }

    private static ResponseMemoryBudget budget(long bytes, AtomicLong taken) {
        return new ResponseMemoryBudget(bytes, bytes, taken);
    }

    private int read(RangeRequest.Builder request, long bytes) {
        return ranges.execute(request.build(), budget(bytes, new AtomicLong()))
                .encodedKvs()
                .size();
    }

    @Test
    void range_thatTakesMoreThanThereIs_isRefused() {
        assertThat(read(all(), 2 * KEYS * VALUE_BYTES)).isEqualTo(KEYS);
        assertThatThrownBy(() -> read(all(), KEYS * VALUE_BYTES / 2))
                .isInstanceOfSatisfying(
                        KvException.Rejected.class,
                        refused -> assertThat(refused.error()).isEqualTo(KvError.ANSWER_TOO_LARGE));
    }

    @Test
    void range_ofWhichLittleIsWanted_isAnswered() {
        long little = KEYS * VALUE_BYTES / 10;
        assertThat(read(all().setKeysOnly(true), little)).isEqualTo(KEYS);
        assertThat(read(all().setLimit(5), little)).isEqualTo(5);
        assertThat(read(all().setLimit(5).setSortTarget(SortTarget.MOD).setSortOrder(SortOrder.DESCEND), little))
                .isEqualTo(5);
    }

    @Test
    void ranges_ofOneResponse_shareWhatThereIs() {
        ResponseMemoryBudget budget = budget(3 * KEYS * VALUE_BYTES / 2, new AtomicLong());
        assertThat(ranges.execute(all().build(), budget).encodedKvs()).hasSize(KEYS);
        assertThatThrownBy(() -> ranges.execute(all().build(), budget)).isInstanceOf(KvException.Rejected.class);
    }

    @Test
    void responses_thatAreMadeAtTheSameTime_shareWhatThereIs() {
        AtomicLong taken = new AtomicLong();
        long most = 3 * KEYS * VALUE_BYTES / 2;
        try (ResponseMemoryBudget first = budget(most, taken)) {
            assertThat(ranges.execute(all().build(), first).encodedKvs()).hasSize(KEYS);
            ResponseMemoryBudget second = budget(most, taken);
            assertThatThrownBy(() -> ranges.execute(all().build(), second))
                    .isInstanceOfSatisfying(
                            KvException.Failed.class,
                            refused -> assertThat(refused.error()).isEqualTo(KvError.TOO_MANY_REQUESTS));
            second.close();
        }
        assertThat(taken).hasValue(0);
    }

    @Test
    void response_justAboveTheShortOnes_reservesAtMostTwiceItsSize() {
        AtomicLong taken = new AtomicLong();

        ranges.execute(all().setLimit(14).build(), budget(1 << 30, taken));

        assertThat(taken.get()).isBetween(1L, 2L * 15 * VALUE_BYTES);
    }

    @Test
    void shortResponsesOfWrites_shareTheirLimitWithUnreadResponses() {
        long unread = Runtime.getRuntime().maxMemory() / 4;
        List<ResponseMemoryBudget> held = new ArrayList<>();
        ResponseMemoryBudget.unread(unread);
        try {
            assertThatThrownBy(() -> {
                        for (long bytes = 0; bytes < unread * 5 / 4; bytes += 100_000) {
                            ResponseMemoryBudget budget = ResponseMemoryBudget.ofWrite();
                            held.add(budget);
                            budget.keep(100_000);
                        }
                    })
                    .isInstanceOf(KvException.Failed.class);
        } finally {
            ResponseMemoryBudget.unread(-unread);
            held.forEach(ResponseMemoryBudget::close);
        }
    }

    @Test
    void pointsOfOneAnswer_areCounted() {
        RangeRequest one = getRequest("k00");
        ResponseMemoryBudget budget = budget(KEYS * VALUE_BYTES, new AtomicLong());
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 2 * KEYS; i++) {
                        ranges.execute(one, budget);
                    }
                })
                .isInstanceOf(KvException.Rejected.class);
    }

    @Test
    void responsesThatClientsDoNotTake_leaveNoRoomForMore() {
        AtomicLong taken = new AtomicLong();
        long most = 2 * KEYS * VALUE_BYTES;
        ResponseMemoryBudget.unread(most + 1);
        try (ResponseMemoryBudget budget = budget(most, taken)) {
            assertThatThrownBy(() -> ranges.execute(all().build(), budget))
                    .isInstanceOf(KvException.Failed.class)
                    .hasMessage("etcdserver: too many requests");
            assertThat(taken).as("of what was refused").hasValue(0);
        } finally {
            ResponseMemoryBudget.unread(-most - 1);
        }
        assertThat(ranges.execute(all().build(), budget(most, taken)).encodedKvs())
                .hasSize(KEYS);
    }
}
