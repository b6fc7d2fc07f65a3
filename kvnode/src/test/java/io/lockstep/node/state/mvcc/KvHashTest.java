package io.lockstep.node.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.OpenDatabase;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvHashTest {
    @TempDir
    Path temp;

    private static void put(ApplyBatch batch, int key, long revision, long value) {
        ByteString k = ByteString.copyFromUtf8("key" + key);
        ByteString v = ByteString.copyFromUtf8(Long.toHexString(value));
        KeyValue kv = KeyValue.newBuilder()
                .setKey(k)
                .setValue(v)
                .setModRevision(revision)
                .setCreateRevision(revision)
                .setVersion(1)
                .build();
        batch.put(ColumnFamily.CURRENT, k.toByteArray(), kv.toByteArray());
    }

    @Test
    void valuesOfTwoKeysTheOtherWayRound_giveAnotherHash() {
        SplittableRandom random = new SplittableRandom(5);
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            ApplyBatch batch = new ApplyBatch(opened.database());
            for (int attempt = 0; attempt < 40_000; attempt++) {
                long one = random.nextLong();
                long other = random.nextLong();
                put(batch, 1, 2, one);
                put(batch, 2, 3, other);
                int hash = KvHash.of(new VersionedKeyReader(batch, new RevisionBounds(3, -1)), 3, () -> {});
                put(batch, 1, 2, other);
                put(batch, 2, 3, one);
                assertThat(KvHash.of(new VersionedKeyReader(batch, new RevisionBounds(3, -1)), 3, () -> {}))
                        .isNotEqualTo(hash);
                batch.rollBackCommand();
            }
        }
    }
}
