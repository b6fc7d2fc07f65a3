package io.lockstep.client.internal.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class PrefixChildrenScanTest {
    /** One char per byte, so their order is that of the store. */
    private final TreeSet<String> keys = new TreeSet<>();

    private int calls;
    private int keysRead;

    private List<String> list(String prefix, String separator) {
        PrefixChildrenScan children = new PrefixChildrenScan(ByteString.copyFrom(prefix, ISO_8859_1), separator);
        List<String> names = new ArrayList<>();
        while (!children.isComplete()) {
            String from = children.range().key().toString(ISO_8859_1);
            String end = children.range().end().toString(ISO_8859_1);
            SortedSet<String> range = end.equals("\0") ? keys.tailSet(from) : keys.subSet(from, end);
            RangeResponse.Builder page = RangeResponse.newBuilder().setMore(range.size() > children.limit());
            range.stream()
                    .limit(children.limit())
                    .forEach(key -> page.addKvs(KeyValue.newBuilder().setKey(ByteString.copyFrom(key, ISO_8859_1))));
            calls++;
            keysRead += page.getKvsCount();
            children.onPage(page.build())
                    .forEach(child -> names.add(child.name().toString(ISO_8859_1)));
        }
        return names;
    }

    @Test
    void list_largeSubtrees_areSkipped() {
        for (int i = 0; i < 30_000; i++) {
            keys.add("app/" + i % 10 + "/" + i);
        }

        assertThat(list("app/", "/")).hasSize(10).startsWith("app/0/", "app/1/");
        assertThat(keysRead).isLessThan(1_000);
    }

    @Test
    void list_manySmallFolders_takesFewCalls() {
        for (int i = 0; i < 20_000; i++) {
            keys.add("app/" + i / 20 + "/" + i);
        }

        assertThat(list("app/", "/")).hasSize(1_000);
        assertThat(calls).isLessThan(12);
    }

    @Test
    void list_manyPlainKeys_takesFewCalls() {
        for (int i = 0; i < 10_000; i++) {
            keys.add("k" + i);
        }

        assertThat(list("", "/")).containsExactlyElementsOf(keys);
        assertThat(calls).isLessThan(12);
    }

    @Test
    void list_randomKeys_isWhatAScanFinds() {
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            keys.clear();
            for (int i = 0; i < 600; i++) {
                keys.add(word(random, 1 + random.nextInt(6)));
            }
            String prefix = word(random, random.nextInt(2));
            String separator = word(random, 1 + random.nextInt(2));
            List<String> scanned = keys.stream()
                    .filter(key -> key.startsWith(prefix))
                    .map(key -> {
                        int at = key.indexOf(separator, prefix.length());
                        return at < 0 ? key : key.substring(0, at + separator.length());
                    })
                    .distinct()
                    .toList();

            assertThat(list(prefix, separator)).as("round %d", round).isEqualTo(scanned);
        }
    }

    private static String word(Random random, int length) {
        StringBuilder word = new StringBuilder();
        random.ints(length, 0, 4).forEach(at -> word.append("\0/0\u00ff".charAt(at)));
        return word.toString();
    }
}
