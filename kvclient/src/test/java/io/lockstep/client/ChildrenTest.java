package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.keys.PrefixChildrenScan;
import io.lockstep.client.internal.once.IdempotencyKeyPrefixes;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class ChildrenTest extends WithCompetingClients {
    ChildrenTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    /** The folder is longer than the first page. */
    private void putTree() {
        keys.commit(Txn.of(
                IntStream.range(0, 100).mapToObj(i -> Op.put("app/b/" + i, "")).toList()));
        List.of("app/a", "app/b", "app/c/d/e", "apple").forEach(key -> keys.put(key, ""));
    }

    @Test
    void children_ofATree_areItsKeysAndFolders() throws Exception {
        putTree();

        assertThat(keys.children("app/")).containsExactly("app/a", "app/b", "app/b/", "app/c/");
        assertThat(result(keys.async().children(""))).containsExactly("app/", "apple");
        assertThat(keys.children("app/b/")).hasSize(100);
        assertThat(keys.children("none/")).isEmpty();
        assertThat(client.keys().children("")).contains(prefix);
    }

    @Test
    void list_withAWriteBetweenItsPages_isAsOfOneRevision() {
        putTree();

        List<ByteString> names = PrefixChildrenScan.list(
                client.caller(), ByteString.copyFromUtf8(prefix + "app/"), _ -> keys.delete("app/c/d/e"));

        assertThat(names.getLast().toStringUtf8()).isEqualTo(prefix + "app/c/");
    }

    @Test
    void children_thatAKeyspaceHides_areLeftOut() {
        keys.put(IdempotencyKeyPrefixes.idempotencyPrefix(ByteString.EMPTY).toStringUtf8() + UUID.randomUUID(), "");
        client.keys().put(prefix, "");
        keys.put("a", "");

        assertThat(keys.children("")).containsExactly("a");
    }

    @Test
    void children_thatAreNoText_areRefused_andTheAdviceWorks() {
        ByteString key = ByteString.copyFrom(new byte[] {'a', -1});
        keys.put(key, ByteString.EMPTY, PutOptions.DEFAULT);

        assertThatIllegalStateException()
                .isThrownBy(() -> keys.children(""))
                .withMessageContaining("not UTF-8: use list() and keyBytes()");
        assertThat(keys.list("").keyValues()).extracting(KeyValue::keyBytes).containsExactly(key);
    }
}
