package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.WritesGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** The shared prefixes, conflicts and numbered writes that a release has stored open whole: see {@link StoredSites}. */
@Tag("full")
@ParameterizedClass(name = "{0}")
@CsvSource({
    "/stored-by-1d1bc3a.zip.gz, 3",
    "/stored-by-1024845.zip.gz, 4",
    "/stored-by-99c97de.zip.gz, 4",
    "/stored-by-ffa0031.zip.gz, 4",
    "/stored-by-b35720a.zip.gz, 5",
    "/stored-by-90336de.zip.gz, 6",
    "/stored-by-b1db35f.zip.gz, 7"
})
class StoredSitesTest {
    private static final List<String> CONFLICT = List.of("carts/ada=pen at b", "carts/ada=tea at a");

    @Parameter(0)
    String sample;

    @Parameter(1)
    int featureLevel;

    @TempDir
    Path temp;

    @Test
    void sharingSites_whenHealed_exchangeWhatWasPendingAndKeepTheirConflict() throws IOException {
        try (KvNode a = StoredSites.start(part("site-a"));
                KvNode b = StoredSites.start(part("site-b"))) {
            assertThat(keys(a)).containsExactly("carts/ada=pen", "carts/bob=ink", "carts/eve=cup");

            StoredSites.introduce(a, b);
            StoredSites.cut(false, a, b);

            for (KvNode site : List.of(a, b)) {
                await().atMost(StoredSites.TIMEOUT)
                        .untilAsserted(() -> assertThat(keys(site))
                                .filteredOn(key -> key.startsWith("carts/"))
                                .containsExactly("carts/ada=pen", "carts/eve=cup"));
                assertThat(StoredSites.conflicts(site)).isEqualTo(CONFLICT);
                StoredDataTest.canGoBackToThePreviousRelease(site.channel(), featureLevel);
            }
        }
    }

    @Test
    void numberedBatch_repeatedAfterACrash_isNotExecutedAgain() throws IOException {
        BatchRequest batch = BatchRequest.parseFrom(Files.readAllBytes(part("batch")));
        try (KvNode b = StoredSites.start(part("site-b"))) {
            BatchResponse response = WritesGrpc.newBlockingStub(b.channel()).batch(batch);

            assertThat(response.getRepeated()).isTrue();
            assertThat(response.getResults(0).getAdd().getValue()).isEqualTo(5);
            assertThat(keys(b)).containsExactly("carts/ada=pen", "large=" + StoredSites.LARGE, "sum=5");
        }
    }

    @Test
    void backup_ofASharingSite_isRestoredWithItsConflict() throws IOException {
        try (KvNode a = StoredDataTest.restore(part("site-a.db"), 5)) {
            assertThat(keys(a)).containsExactly("carts/ada=pen", "carts/bob=ink", "carts/eve=cup");
            assertThat(StoredSites.conflicts(a)).isEqualTo(CONFLICT);
        }
    }

    private Path part(String name) throws IOException {
        return StoredDataTest.unpack(sample, name, temp);
    }

    /** Each as key=value. */
    private static List<String> keys(KvNode site) {
        return StoredDataTest.keys(site.channel(), 0).stream()
                .map(described -> described.substring(0, described.indexOf(' ')))
                .toList();
    }
}
