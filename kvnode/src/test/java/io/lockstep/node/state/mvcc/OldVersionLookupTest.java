package io.lockstep.node.state.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.mvcc.RevisionBounds.PastRevision;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.RowReader;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the cost of reading an old version. {@code StateAgainstModelTest} checks that it is the right version. */
class OldVersionLookupTest {
    private static final Runnable ALLOWED = () -> {};

    @TempDir
    Path temp;

    private WrittenStore store;

    @BeforeEach
    void open() {
        store = new WrittenStore(temp);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private RowReader counting(AtomicInteger gets) {
        return new RowReader() {
            @Override
            public byte @Nullable [] get(ColumnFamily family, byte[] key) {
                gets.incrementAndGet();
                return store.batch.get(family, key);
            }

            @Override
            public Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to) {
                return store.batch.cursor(family, from, to);
            }
        };
    }

    @Test
    void keyThatChangesOften_isFoundAtEachRevision_inFewSteps() {
        for (int change = 0; change < 100; change++) {
            store.put("often"); // 2 to 101
        }
        byte[] key = "often".getBytes(UTF_8);
        KeyRange allKeys = KeyRange.of(ByteString.copyFrom(new byte[1]), ByteString.copyFrom(new byte[1]));
        for (long revision = 2; revision < 102; revision++) {
            AtomicInteger gets = new AtomicInteger();
            byte[] found = OldVersionLookup.at(counting(gets), key, new PastRevision(revision, false));
            assertThat(StoredKeyValue.of(found).modRevision()).isEqualTo(revision);
            assertThat(gets.get()).isLessThanOrEqualTo(1 + HistoryRow.VERSIONS_A_LANDMARK);
            try (HistoricalScan scan = new HistoricalScan(
                    store.batch, allKeys, new PastRevision(revision, false), revision % 2 == 0, ALLOWED)) {
                assertThat(scan.advance()).isTrue();
                assertThat(scan.encoded()).isEqualTo(found);
                assertThat(scan.advance()).isFalse();
            }
        }
    }

    @Test
    void keyThatWasAbsent_isKnownToBe_afterOneLook() {
        for (int change = 0; change < 15; change++) {
            store.put("later"); // 2 to 16
        }
        AtomicInteger gets = new AtomicInteger();
        assertThat(OldVersionLookup.at(counting(gets), "later".getBytes(UTF_8), new PastRevision(1, false)))
                .isNull();
        assertThat(gets.get()).isEqualTo(1);
    }

    @Test
    void walkOverKeysThatWereAbsent_canBeEnded() {
        for (int key = 0; key < 1000; key++) {
            store.put("later" + key);
        }
        KeyRange allKeys = KeyRange.of(ByteString.copyFrom(new byte[1]), ByteString.copyFrom(new byte[1]));
        Runnable notAllowed = () -> {
            throw new IllegalStateException("enough");
        };
        try (HistoricalScan scan =
                new HistoricalScan(store.batch, allKeys, new PastRevision(1, false), false, notAllowed)) {
            assertThatThrownBy(scan::advance).hasMessage("enough");
        }
    }
}
