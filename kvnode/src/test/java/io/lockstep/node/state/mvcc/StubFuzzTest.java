package io.lockstep.node.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.FuzzFolder;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any row is refused, or gives a version. A stub gives only the version that is stored at its address. */
public final class StubFuzzTest {
    private static final KeyValue STORED = KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("key"))
            .setValue(ByteString.copyFromUtf8("a large value"))
            .setCreateRevision(2)
            .setModRevision(2)
            .setVersion(1)
            .build();

    private static final class OneValue implements RowReader {
        @Override
        public byte[] get(ColumnFamily family, byte[] address) {
            if (!Arrays.equals(address, LargeValues.address(2, 0))) {
                throw new UncheckedIOException(new IOException("no such value"));
            }
            return STORED.toByteArray();
        }

        @Override
        public Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to) {
            throw new AssertionError("a row needs no scan");
        }
    }

    public static List<byte[]> samples() throws IOException {
        Database.loadLibrary();
        try (FuzzFolder folder = new FuzzFolder();
                WrittenStore store = new WrittenStore(folder.path())) {
            store.writer.storeApartFrom(1);
            store.put("key", STORED.getValue());
            return List.of(store.writer.newest(STORED.getKey()).row(), STORED.toByteArray());
        }
    }

    public static void fuzzerTestOneInput(byte[] row) {
        versionIn(row);
    }

    /** Returns null if the row is refused. */
    private static @Nullable KeyValue versionIn(byte[] row) {
        try {
            StoredKeyValue kv = StoredKeyValue.onDemand(new OneValue(), row);
            assertThat(kv.key().length).isLessThanOrEqualTo(row.length);
            assertThat(kv.encodedWithoutValue().size()).isLessThanOrEqualTo(row.length);
            ByteString value = kv.value();
            if (LargeValues.isStub(row)) {
                assertThat(value).isEqualTo(STORED.getValue());
                assertThat(kv.message()).isEqualTo(STORED);
            }
            return kv.message();
        } catch (UncheckedIOException refused) {
            return null;
        }
    }

    @Test
    void samples_giveTheVersion_andAreRefusedOnceTheyAreCut() throws IOException {
        for (byte[] sample : samples()) {
            assertThat(versionIn(sample)).isEqualTo(STORED);
            assertThat(versionIn(Arrays.copyOf(sample, 3))).isNull();
        }
    }
}
