package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;

/** Tests the options that keep a flush of the Raft log from delaying the writes of the whole cluster. */
final class RaftLogOptionsTest {
    @Test
    void table_goesToDiskBitByBit() {
        try (DBOptions options = RaftLogOptions.dbOptions()) {
            assertThat(options.bytesPerSync()).isBetween(1L, 1L << 20);
        }
    }

    @Test
    void memtables_areNotFullAtTheSameMomentEverywhere() {
        List<Long> sizes =
                Stream.generate(RaftLogOptionsTest::memtableBytes).limit(20).toList();
        assertThat(sizes).allMatch(size -> size > 10 << 20 && size <= 16 << 20);
        assertThat(Set.copyOf(sizes)).hasSizeGreaterThan(1);
    }

    private static long memtableBytes() {
        try (ColumnFamilyOptions options = RaftLogOptions.familyOptions()) {
            return options.writeBufferSize();
        }
    }
}
