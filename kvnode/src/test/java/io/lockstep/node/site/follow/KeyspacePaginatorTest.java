package io.lockstep.node.site.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.proto.range.KeyspacePaginator;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All keys are read once, and those that etcd has to count for it are few. */
class KeyspacePaginatorTest {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);
    private static final int KEYS = 50_000;
    private static final int LIMIT = 250;

    private long counted;
    private int calls;

    private RangeResponse page(NavigableSet<ByteString> keys, KeyspacePaginator range) {
        NavigableSet<ByteString> found = range.end().equals(NO_END)
                ? keys.tailSet(range.from(), true)
                : keys.subSet(range.from(), true, range.end(), false);
        long count = found.size();
        counted += count;
        calls++;
        RangeResponse.Builder page = RangeResponse.newBuilder().setCount(count).setMore(count > LIMIT);
        found.stream()
                .limit(LIMIT)
                .forEach(key -> page.addKvs(KeyValue.newBuilder().setKey(key)));
        return page.build();
    }

    private void readAll(List<ByteString> stored) {
        NavigableSet<ByteString> keys = new TreeSet<>(ORDER);
        keys.addAll(stored);
        List<ByteString> expected = List.copyOf(keys);
        KeyspacePaginator paginator = new KeyspacePaginator();
        int read = 0;
        while (!paginator.isComplete()) {
            RangeResponse page = page(keys, paginator);
            for (KeyValue key : page.getKvsList()) {
                assertThat(key.getKey()).isEqualTo(expected.get(read++));
            }
            paginator.onPage(page, LIMIT);
        }
        assertThat(read).isEqualTo(expected.size());
    }

    private void requireFewCounted(IntFunction<String> name) {
        readAll(IntStream.range(0, KEYS)
                .mapToObj(name)
                .map(ByteString::copyFromUtf8)
                .toList());
        assertThat(counted).as("keys that etcd counts").isLessThan(8 * KEYS);
        assertThat(calls).isLessThan(4 * KEYS / LIMIT);
    }

    @Test
    @Tag("full")
    void numbersInFolders_areCountedAFewTimes() {
        requireFewCounted(i -> "/app/" + i % 10 + "/item/" + i);
    }

    @Test
    @Tag("full")
    void manyFoldersOfOneKindAndFewOfOthers_areCountedAFewTimes() {
        Random random = new Random(1);
        requireFewCounted(i -> "/registry/" + (i % 9 == 0 ? "leases" : i % 5 == 0 ? "pods" : "events") + "/ns"
                + random.nextInt(300) + "/" + Long.toHexString(random.nextLong()));
    }

    @Test
    void bytesOfAnyKind_areCountedAFewTimes() {
        Random random = new Random(2);
        byte[] key = new byte[12];
        readAll(IntStream.range(0, KEYS)
                .mapToObj(i -> {
                    random.nextBytes(key);
                    return ByteString.copyFrom(key);
                })
                .toList());
        assertThat(counted).isLessThan(8 * KEYS);
    }

    @Test
    void oddKeys_areReadOnce() {
        readAll(List.of());
        readAll(List.of(NO_END));
        byte[] largest = new byte[1_000];
        Arrays.fill(largest, (byte) 0xff);
        readAll(IntStream.rangeClosed(1, largest.length)
                .mapToObj(length -> ByteString.copyFrom(largest, 0, length))
                .toList());
        readAll(IntStream.rangeClosed(1, largest.length)
                .mapToObj(length -> ByteString.copyFrom(new byte[length]))
                .toList());
    }
}
