package io.lockstep.node.state.storage;

import static io.lockstep.node.Interleavings.explore;
import static io.lockstep.node.Interleavings.inParallel;
import static io.lockstep.node.Interleavings.require;

import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The apply thread writes, while other threads read from snapshots and cache what they find. */
@Tag("full")
@Tag("lincheck")
class RowCacheLincheckTest {
    private static final int MAX_BYTES = 4 << 10;
    private static final byte[] KEY = {'k'};

    /** @param history the key's value in the database after each number of writes */
    private record Row(RowCache cache, byte[][] history) {
        Row(byte[]... history) {
            this(new RowCache(MAX_BYTES), history);
        }

        void writeNext() {
            try (RowCache.Write write = cache.newWrite()) {
                write.put(KEY, history[(int) cache.writes() + 1]);
            }
        }

        void read(long asOfWrite) {
            byte[] stored = history[(int) asOfWrite];
            require(Arrays.equals(cache.get(KEY, asOfWrite, key -> stored), stored), "a row of another snapshot");
        }

        void readNewest() {
            read(cache.writes());
        }
    }

    @Test
    void rowThatAReaderHasFound_neverReplacesANewerOne() {
        explore(() -> {
            Row row = new Row(new byte[] {0}, new byte[] {1});
            return inParallel(row::readNewest, row::writeNext).then(row::readNewest);
        });
    }

    @Test
    void rowThatIsOverwrittenInPlace_isReadAsOfTheSnapshot() {
        explore(() -> {
            Row row = new Row(null, new byte[] {1}, new byte[] {2, 2});
            row.writeNext();
            return inParallel(row::readNewest, row::writeNext).then(() -> {
                row.read(1);
                row.read(2);
            });
        });
    }

    @Test
    void rowThatARangeDeletionRemoves_isNotCachedAfterIt() {
        explore(() -> {
            Row row = new Row(new byte[] {0}, null);
            return inParallel(row::readNewest, () -> {
                        try (RowCache.Write write = row.cache.newWrite()) {
                            write.forgetAll();
                        }
                    })
                    .then(row::readNewest);
        });
    }
}
