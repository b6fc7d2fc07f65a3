package io.lockstep.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
final class PagedKeyReaderTest {
    @Test
    void next_valuesLargerThanExpected_arriveInSmallPages() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                KvClient client =
                        KvClient.builder().endpoints(cluster.endpoint(0)).build()) {
            for (int i = 0; i < 10; i++) {
                client.keys().put("k" + i, "x".repeat(1 << 20));
            }
            PagedKeyReader reader = new PagedKeyReader(client, 11);

            assertThat(Stream.generate(reader::next).limit(3).map(List::size)).containsExactly(6, 3, 1);
            assertThat(reader.next()).isEmpty();
        }
    }
}
