package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The code of docs/use/embedding.md stands in a test, or in an application that .ci/use-as-library builds, word for word: so it compiles and runs. */
@Tag("full")
class EmbeddingGuideTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void cluster_asInTheGuide() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
            int leader = cluster.awaitLeader();
            cluster.cut(leader); // also: kill, stop, pause, partition(Set.of(0), Set.of(1, 2))
            int next = cluster.awaitLeader();
            KVGrpc.newBlockingStub(cluster.channel(next))
                    .withDeadlineAfter(5, TimeUnit.SECONDS)
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("greeting"))
                            .build());
            cluster.recover(); // heals, resumes, restarts; waits until all answer
        }
    }

    @ParameterizedTest
    @CsvSource({
        "docs/use/embedding.md, java",
        "docs/use/embedding.md, xml",
        "README.md, xml",
        "docs/use/java-client.md, xml"
    })
    void everyBlock_standsInATestOrInTheApplication(String page, String language) throws IOException {
        String code = sources("kvnode/src/test")
                + sources("kvclient/src/test")
                + sources(".ci/application")
                + sources(".ci/client")
                + sources("kvnode/isolated/samples");
        List<String> missing = new ArrayList<>();
        int blocks = 0;
        Matcher block = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(ROOT.resolve(page)));
        while (block.find()) {
            blocks++;
            // The application has more dependencies than a page shows.
            for (String part :
                    block.group(1).replaceAll("</?dependencies>", "\n\n").split("\n\n+")) {
                if (!code.contains(flat(part))) {
                    missing.add(part);
                }
            }
        }
        assertThat(missing).isEmpty();
        assertThat(blocks).isPositive();
    }

    private static String sources(String directory) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
            return files.filter(file -> file.toString().matches(".*\\.(java|xml)"))
                    .map(EmbeddingGuideTest::read)
                    .map(EmbeddingGuideTest::flat)
                    .collect(Collectors.joining("\n"));
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Without indentation and line breaks, which the formatter chooses. */
    private static String flat(String code) {
        return code.replaceAll("\\s+", "");
    }
}
