package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.auth.Permission;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Where the marks of {@code update} and {@code commitOnce} are stored, and who sees them. */
@Tag("full")
@Lockstep(nodes = 1, perMethod = true)
@Timeout(180)
final class IdempotencyKeysTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final String MARK = "\uDBFF\uDFFFlockstep-once/";

    private static KvClientBuilder builder(EmbeddedCluster cluster) {
        return KvClient.builder()
                .numberedWrites(false)
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .timeout(LONG);
    }

    private static List<String> storedKeys(KvClient client) {
        return client
                .raw()
                .range(GetOptions.DEFAULT.withPrefix().toRequest(ByteString.EMPTY))
                .join()
                .getKvsList()
                .stream()
                .map(each -> each.getKey().toStringUtf8().replaceFirst(MARK + ".*", "MARK"))
                .toList();
    }

    private static void writeAndSeeNoMarks(Keyspace keys) {
        List<String> watched = new CopyOnWriteArrayList<>();
        keys.watch(WatchOptions.prefix("").from(1), event -> watched.add(event.key()), failure -> {});
        Replica following = keys.replica("");

        keys.update("stock/ink", before -> Optional.of("1"));
        keys.commitOnce(Txn.of(Op.put("stock/pen", "1")).ack(Ack.ALL));
        keys.put("stock/wax", "1");

        String[] expected = {"stock/ink", "stock/pen", "stock/wax"};
        await().atMost(LONG)
                .until(() -> watched.contains("stock/wax")
                        && following.list().stream().anyMatch(each -> each.key().equals("stock/wax")));
        List<String> scanned = new ArrayList<>();
        keys.scan("", each -> scanned.add(each.key()));
        assertThat(watched).containsExactly(expected);
        assertThat(scanned).containsExactly(expected);
        assertThat(keys.list("")).extracting(KeyValue::key).containsExactly(expected);
        assertThat(keys.list("").count()).isEqualTo(3);
        GetOptions all = GetOptions.DEFAULT.withPrefix();
        assertThat(keys.read("", all.countOnly()).count()).isEqualTo(3);
        assertThat(keys.read("", all.limit(1)).count()).isEqualTo(3);
        Found last = keys.read("", all.sort(SortTarget.KEY, SortOrder.DESCEND).limit(1));
        assertThat(last).extracting(KeyValue::key).containsExactly("stock/wax");
        assertThat(last.count()).isEqualTo(3);
        assertThat(following.list()).extracting(KeyValue::key).containsExactly(expected);
        assertThat(keys.replica("").list()).extracting(KeyValue::key).containsExactly(expected);
    }

    @Test
    void marks_withoutUsers_areAtTheTop_andHidden(EmbeddedCluster cluster) {
        try (KvClient client = builder(cluster).build()) {
            writeAndSeeNoMarks(client.keys());
            assertThat(storedKeys(client)).startsWith("stock/ink", "stock/pen", "stock/wax", "MARK");
        }
    }

    @Test
    void marks_ofAUserWithOnlyAPrefix_areBelowIt_andHidden(EmbeddedCluster cluster) {
        try (KvClient root = builder(cluster).credentials("root", "r").build();
                KvClient ann = builder(cluster).credentials("ann", "p").build()) {
            Auth auth = root.auth();
            auth.userAdd("root", "r").join();
            auth.userGrantRole("root", "root").join();
            auth.userAdd("ann", "p").join();
            auth.roleAdd("shop").join();
            auth.roleGrantPermission("shop", Permission.Type.READWRITE, KeyRange.prefix("apps/shop/"))
                    .join();
            auth.userGrantRole("ann", "shop").join();
            auth.enable().join();

            writeAndSeeNoMarks(ann.keys().withPrefix("apps/shop/"));
            assertThat(ann.keys().update("apps/shop/stock/ink", before -> Optional.of("2")))
                    .contains("2");
            assertThat(storedKeys(root)).contains("apps/shop/MARK").allMatch(key -> key.startsWith("apps/shop/"));
            assertThatThrownBy(() -> ann.keys().commitOnce(Txn.of(Op.put("apps/bank/coins", "1"))))
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining("permission denied");

            WorkQueue queue = ann.keys().queue("apps/shop/jobs");
            queue.add("a");
            queue.worker(WorkerOptions.DEFAULT, item -> {}).start();
            await().atMost(LONG).until(() -> queue.length() == 0);
        }
    }
}
