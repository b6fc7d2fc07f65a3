package io.lockstep.node.raft.conversion;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.FuzzFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * For any file, the prefix that {@link WalScan} reports as intact must scan as intact by itself, because the log is
 * truncated there after a power cut.
 */
public final class LogTailFuzzTest {
    /** Returns logs with small writes, and with a write that crosses a block boundary. */
    public static List<byte[]> samples() throws IOException, RocksDBException {
        RocksDB.loadLibrary();
        return List.of(logOf(1, 20, 300), logOf(10, 33_000, 10));
    }

    private static byte[] logOf(int... valueBytes) throws IOException, RocksDBException {
        try (FuzzFolder folder = new FuzzFolder();
                Options options = new Options().setCreateIfMissing(true);
                RocksDB database = RocksDB.open(options, folder.path().toString())) {
            for (int bytes : valueBytes) {
                database.put(new byte[] {1}, new byte[bytes]);
            }
            try (Stream<Path> files = Files.list(folder.path())) {
                return Files.readAllBytes(files.filter(file -> file.toString().endsWith(".log"))
                        .findAny()
                        .orElseThrow());
            }
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        WalScan.Outcome found = scan(input);
        assertThat(found.wholeBytes()).isBetween(0L, (long) input.length);
        assertThat(found.isWhole() && found.continuesAfterDamage()).isFalse();
        assertThat(scan(Arrays.copyOf(input, (int) found.wholeBytes())).isWhole())
                .isTrue();
    }

    private static WalScan.Outcome scan(byte[] log) throws IOException {
        try (FuzzFolder folder = new FuzzFolder()) {
            return WalScan.read(folder.write("1.log", log));
        }
    }

    @Test
    void samples_areWhole_andNotOnceTheyAreCut() throws Exception {
        for (byte[] sample : samples()) {
            byte[] cut = Arrays.copyOf(sample, sample.length - 1);
            assertThat(scan(sample).isWhole()).isTrue();
            assertThat(scan(cut).isWhole()).isFalse();
            fuzzerTestOneInput(cut);
        }
    }
}
