package io.lockstep.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the examples of some pages. Each page needs a new cluster. */
@Tag("full")
@Timeout(300)
final class PageExamplesTest {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @ParameterizedTest
    @CsvSource({"data-model.md, 10", "exactly-once.md, 2"})
    void page_typedInOrder_printsWhatItShows(String page, int fewest, @TempDir Path folder) throws Exception {
        List<Step> steps = Step.of(page);
        assertThat(steps).hasSizeGreaterThan(fewest);
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            KvSession session = new KvSession(folder, Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0)));
            for (Step step : steps) {
                session.check(step);
            }
        }
    }

    @Test
    void jsonGateway_postedInOrder_answersWhatThePageShows() throws Exception {
        List<Step> steps = Step.of("json-gateway.md");
        assertThat(steps).hasSizeGreaterThan(10);
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            for (Step step : steps) {
                assertThat(post(step, cluster.endpoint(0))).as("%s", step).matches(step.expected());
            }
        }
    }

    /** Does what {@code curl -s URL -d BODY} does, since the tests may need nothing but the JDK. */
    private String post(Step curl, String endpoint) throws IOException, InterruptedException {
        assertThat(curl.words()).hasSize(5).startsWith("curl").contains("-d");
        URI url = URI.create(curl.words().get(2).replace("http://127.0.0.1:2379", endpoint));
        assertThat(url).hasHost("127.0.0.1");
        HttpRequest request = HttpRequest.newBuilder(url)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(curl.words().get(4)))
                .build();
        try (Stream<String> lines =
                http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
            return lines.limit(curl.endless() ? curl.shown().lines().count() : Long.MAX_VALUE)
                    .collect(Collectors.joining("\n"));
        }
    }
}
