package io.lockstep.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.fixtures.RewrittenResponses;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class PagedKeyReaderTest {
    @Test
    void next_valuesLargerThanExpected_arriveInSmallPages() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                KvClient client = KvClient.builder()
                        .endpoints(cluster.endpoint(0))
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            for (int i = 0; i < 10; i++) {
                client.keys().put("k" + i, "x".repeat(1 << 20));
            }
            PagedKeyReader reader = new PagedKeyReader(client, 11);

            assertThat(Stream.generate(reader::next).limit(3).map(List::size)).containsExactly(6, 3, 1);
            assertThat(reader.next()).isEmpty();
        }
    }

    @Test
    void next_atAPastRevision_readsAllKeysWithoutCountingThem() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                KvClient client = KvClient.builder()
                        .endpoints(cluster.endpoint(0))
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            for (int i = 0; i < 5; i++) {
                client.keys().put("k" + i, "x".repeat(600 << 10));
            }
            client.keys().delete("k4");
            RangeRequest first =
                    PagedKeyReader.at(6, KeyRange.prefix("k")).setLimit(1).build();

            assertThat(client.raw().range(first).join().getCount()).isEqualTo(5);
            assertThat(client.raw().page(first, 1 << 20).join().getCount()).isEqualTo(1);
            PagedKeyReader reader = new PagedKeyReader(client, 6);
            assertThat(Stream.generate(reader::next).limit(4).map(List::size)).containsExactly(2, 2, 1, 0);
        }
    }

    @Test
    void next_afterALargeDeletion_skipsTheDeletedKeysInSeveralCalls() {
        AtomicInteger calls = new AtomicInteger();
        var counted = new RewrittenResponses<>(RangeResponse.class, page -> {
            calls.incrementAndGet();
            return page;
        });
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                KvClient client = KvClient.builder()
                        .endpoints(cluster.endpoint(0))
                        .timeout(Duration.ofMinutes(1))
                        .interceptors(counted)
                        .build()) {
            for (int i = 0; i < 50; i++) {
                TxnRequest.Builder puts = TxnRequest.newBuilder();
                for (int j = 0; j < 100; j++) {
                    puts.addSuccessBuilder()
                            .getRequestPutBuilder()
                            .setKey(ByteString.copyFromUtf8("gone" + i + "/" + j));
                }
                client.raw().txn(puts.build()).join();
            }
            client.keys().put("kept", "old");
            client.keys().delete(KeyRange.prefix("gone"));
            long deletion = client.keys().read("kept").served().revision();
            client.keys().put("kept", "new");
            // If the range still had the same keys, the member would not visit the deleted ones at all.
            client.keys().put("created later", "new");
            calls.set(0);

            assertThat(new PagedKeyReader(client, deletion).next())
                    .extracting(pair -> pair.getValue().toStringUtf8())
                    .containsExactly("old");
            assertThat(calls).hasValueGreaterThan(1);
        }
    }
}
