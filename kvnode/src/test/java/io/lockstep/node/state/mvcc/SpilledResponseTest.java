package io.lockstep.node.state.mvcc;

import static io.lockstep.fixtures.Requests.getRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.OpenDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpilledResponseTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setMemberId(-3).setRevision(77).build();

    @TempDir
    Path temp;

    private OpenDatabase opened;
    private RevisionBounds revisions;
    private RangeExecutor ranges;

    /** Writes 300 keys. Some change often, some change late, and some are deleted. */
    @BeforeEach
    void fill() {
        opened = OpenDatabase.in(temp);
        ApplyBatch batch = new ApplyBatch(opened.database());
        MvccWriter writer = new MvccWriter(batch, RevisionBounds.NEW_STORE, 8 << 20);
        Random random = new Random(5);
        for (int i = 0; i < 2000; i++) {
            ByteString key = ByteString.copyFromUtf8("k" + random.nextInt(300));
            byte[] value = new byte[random.nextInt(60)];
            random.nextBytes(value);
            writer.put(key, ByteString.copyFrom(value), 0, writer.newest(key));
            writer.commitCommand();
        }
        batch.write();
        revisions = writer.revisions();
        ranges = new RangeExecutor(opened.database(), revisions, range -> 300, () -> {});
    }

    @AfterEach
    void close() {
        opened.close();
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l"));
    }

    private ResponseSpillFile file() {
        return ResponseSpillFile.create(temp.resolve("answer"), bytes -> {});
    }

    private RangeResponse written(RangeRequest request) throws IOException {
        ResponseSpillFile file = file();
        try (SpilledResponse response = ranges.write(request, HEADER, file);
                InputStream bytes = Channels.newInputStream(response)) {
            file.flush();
            byte[] read = bytes.readAllBytes();
            assertThat(read).hasSize(response.sizeBytes());
            return RangeResponse.parseFrom(read);
        }
    }

    private RangeResponse held(RangeRequest request) {
        return ranges.execute(request, ResponseMemoryBudget.ofMemory())
                .toResponse()
                .setHeader(HEADER)
                .build();
    }

    @Test
    @Tag("full")
    void range_ofEveryOrderLimitAndRevision_isWrittenAsItIsHeld() throws Exception {
        for (SortTarget target : SortTarget.values()) {
            for (SortOrder order : SortOrder.values()) {
                if (target == SortTarget.UNRECOGNIZED || order == SortOrder.UNRECOGNIZED) {
                    continue;
                }
                for (long limit : new long[] {0, 1, 7, 150, 299, 300, 301, 5000}) {
                    RangeRequest plain = all().setSortTarget(target)
                            .setSortOrder(order)
                            .setLimit(limit)
                            .build();
                    for (RangeRequest request : new RangeRequest[] {
                        plain,
                        plain.toBuilder().setKeysOnly(true).build(),
                        plain.toBuilder().setRevision(1200).build(),
                        plain.toBuilder().setMinModRevision(900).build(),
                    }) {
                        assertThat(written(request)).as("%s", request).isEqualTo(held(request));
                    }
                }
            }
        }
        RangeRequest count = all().setCountOnly(true).build();
        assertThat(written(count)).isEqualTo(held(count));
        RangeRequest point = getRequest("k7");
        assertThat(written(point)).isEqualTo(held(point));
    }

    @Test
    void rangeWithALimit_ofManyThatPassBy_keepsFewPlaces() throws Exception {
        RangeRequest newest = all().setSortTarget(SortTarget.MOD)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(3)
                .build();
        RowOffsetSorter sorter = new RowOffsetSorter(3);
        long memory = 0;
        for (int i = 0; i < 100_000; i++) {
            memory += sorter.add(i % 1000, i, i + 1);
        }
        assertThat(memory).isLessThan(1 << 16);
        assertThat(written(newest)).isEqualTo(held(newest));
    }

    @Test
    void transaction_thatReadsRangesAndTransactions_isWrittenAsItIsHeld() throws Exception {
        RequestOp range = RequestOp.newBuilder().setRequestRange(all()).build();
        RequestOp some =
                RequestOp.newBuilder().setRequestRange(all().setLimit(4)).build();
        TxnRequest inner =
                TxnRequest.newBuilder().addSuccess(some).addSuccess(range).build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(ByteString.copyFromUtf8("absent"))
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(5))
                .addFailure(range)
                .addFailure(RequestOp.newBuilder().setRequestTxn(inner))
                .addFailure(some)
                .build();
        TxnPlan plan = ReadOnlyTxn.plan(txn, opened.database(), revisions);
        ResponseSpillFile file = file();
        try (SpilledResponse response = ReadOnlyTxn.write(plan, HEADER, ranges, file);
                InputStream bytes = Channels.newInputStream(response)) {
            file.flush();
            assertThat(TxnResponse.parseFrom(bytes))
                    .isEqualTo(ReadOnlyTxn.execute(plan, ranges, ResponseMemoryBudget.ofMemory()).toBuilder()
                            .setHeader(HEADER)
                            .build());
        }
    }

    @Test
    void file_hasNoNameAndAsksBeforeItGrows() throws Exception {
        try (ResponseSpillFile file = ResponseSpillFile.create(temp.resolve("answer"), bytes -> {
            if (bytes > 0) {
                throw new KvException.Failed(KvError.ANSWERS_WAIT);
            }
        })) {
            file.addRow(new byte[100]);
            assertThatThrownBy(file::flush).isInstanceOf(KvException.Failed.class);
        }
        await().untilAsserted(() -> assertThat(temp.resolve("answer")).doesNotExist());
    }

    @Test
    void message_longerThanOneCanBe_isRefusedAndSaysSo() {
        assertThatThrownBy(() -> SpilledResponse.requirePossible(1L << 31))
                .isInstanceOf(KvException.Rejected.class)
                .hasMessageContaining("2 GiB");
    }
}
