package io.lockstep.cli;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.client.KvClient;
import io.lockstep.client.PutOptions;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code kv site} compares the keys of two sites, using two clusters that got the same writes. */
@Tag("full")
final class SiteDataTest {
    /** Enough keys to need more than two pages. */
    private static final int KEYS = 700;

    @TempDir
    Path directory;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final List<KvClient> sites = new ArrayList<>();
    private String one = "";
    private String other = "";

    @BeforeEach
    void start() {
        one = startSite("one");
        other = startSite("other");
        for (KvClient site : sites) {
            site.leases().grant(700, 77).join();
            for (int i = 0; i < KEYS; i++) {
                put(site, "key/" + i, "value");
            }
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private String startSite(String name) {
        KvNode node = KvNode.start(NodeConfig.embedded(directory.resolve(name))
                .clientUrls("http://127.0.0.1:0")
                .build());
        String endpoint = "127.0.0.1:" + node.clientAddresses().get(0).getPort();
        KvClient client = KvClient.builder().endpoints(endpoint).build();
        sites.add(client);
        open.add(client);
        open.add(node);
        return endpoint;
    }

    private static long put(KvClient site, String key, String value) {
        return site.keys().put(key, value).revision().orElseThrow();
    }

    private KvRun.Result kv(String... words) {
        return new KvRun(Map.of("LOCKSTEP_ENDPOINTS", one), directory).run(words);
    }

    @Test
    void verify_namesWhatDiffers_alsoWhereOnlyOneSiteIsCompacted() {
        assertThat(kv("site", "verify", "--other-endpoints", other).out())
                .isEqualTo(one + " and " + other + " are equal at revision 701, by their hashes\n");
        sites.get(0).maintenance().compact(300, true).join();
        KvRun.Result equal = kv("site", "verify", "--other-endpoints", other);
        assertThat(equal.exitCode()).isZero();
        assertThat(equal.out()).endsWith("are equal at revision 701: 700 keys compared\n");

        put(sites.get(0), "key/1", "x");
        put(sites.get(1), "key/1", "y");
        sites.get(0).keys().delete("key/699");
        sites.get(1).keys().delete("key/698");
        PutRequest leased = putRequest("key/2", "value");
        sites.get(0).raw().put(leased).join();
        sites.get(1).raw().put(leased.toBuilder().setLease(77).build()).join();
        KvRun.Result differs = kv("site", "verify", "--other-endpoints", other);

        assertThat(differs.exitCode()).isEqualTo(1);
        assertThat(differs.out())
                .isEqualTo("4 of 700 keys differ between " + one + " and " + other + " at revision 704\n"
                        + "\"key/1\": value \"x\" and \"y\" (" + one + ", " + other + ")\n"
                        + "\"key/2\": lease 0 and 4d (" + one + ", " + other + ")\n"
                        + "\"key/698\": only at " + one + "\n"
                        + "\"key/699\": only at " + other + "\n");
    }

    @Test
    void lost_listsEveryChange_andOfCompactedOnesTheLastOfEachKey() {
        KvClient old = sites.get(0);
        long shared = put(old, "key/0", "shared");
        put(sites.get(1), "key/0", "shared");
        put(old, "key/1", "first");
        put(old, "key/1", "second");
        old.keys().delete("key/2");
        put(old, "new", "\n<");
        ByteString noText = ByteString.copyFrom(new byte[] {(byte) 0xff});
        long last =
                old.keys().put(noText, noText, PutOptions.DEFAULT).revision().orElseThrow();
        put(sites.get(1), "key/3", "of the site that leads");

        KvRun.Result lost = kv("site", "lost", "--since", Long.toString(shared));

        assertThat(lost.exitCode()).as(lost.err()).isZero();
        assertThat(lost.err()).isEqualTo("5 changes after revision 702\n");
        assertThat(lost.out().lines())
                .containsExactly(
                        "{\"revision\":703,\"type\":\"PUT\",\"key\":\"key/1\",\"value\":\"first\",\"previous_value\":\"value\"}",
                        "{\"revision\":704,\"type\":\"PUT\",\"key\":\"key/1\",\"value\":\"second\",\"previous_value\":\"first\"}",
                        "{\"revision\":705,\"type\":\"DELETE\",\"key\":\"key/2\",\"previous_value\":\"value\"}",
                        "{\"revision\":706,\"type\":\"PUT\",\"key\":\"new\",\"value\":\"\\n\\u003c\"}",
                        "{\"revision\":707,\"type\":\"PUT\",\"key_base64\":\"/w==\",\"value_base64\":\"/w==\"}");

        old.maintenance().compact(last - 1, true).join();
        KvRun.Result alone = kv("site", "lost", "--since", Long.toString(shared));
        KvRun.Result compared = kv("site", "lost", "--since", Long.toString(shared), "--other-endpoints", other);

        assertThat(alone.exitCode()).isEqualTo(1);
        assertThat(alone.err()).contains("up to revision 706 is compacted", "--other-endpoints");
        assertThat(compared.exitCode()).as(compared.err()).isZero();
        assertThat(compared.out().lines())
                .containsExactly(
                        "{\"revision\":704,\"type\":\"PUT\",\"key\":\"key/1\",\"value\":\"second\",\"previous_value\":\"value\"}",
                        "{\"type\":\"DELETE\",\"key\":\"key/2\",\"previous_value\":\"value\"}",
                        "{\"revision\":706,\"type\":\"PUT\",\"key\":\"new\",\"value\":\"\\n\\u003c\"}",
                        "{\"revision\":707,\"type\":\"PUT\",\"key_base64\":\"/w==\",\"value_base64\":\"/w==\"}");
    }
}
