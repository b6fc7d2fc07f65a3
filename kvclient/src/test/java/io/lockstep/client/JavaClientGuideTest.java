package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The code of the client's pages compiles, and uses nothing that is deprecated. */
@Tag("checks")
final class JavaClientGuideTest {
    private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {"java-client.md", "java-locks.md", "java-queues.md", "java-conflicts.md", "exactly-once.md"})
    void everyBlock_ofThePage_compiles(String page) throws IOException {
        Matcher block = BLOCK.matcher(Files.readString(Path.of("../docs/use", page)));
        List<String> methods = new ArrayList<>();
        while (block.find()) {
            methods.add("void block" + methods.size() + "() throws Exception {\n" + block.group(1) + "}\n");
        }
        assertThat(methods).isNotEmpty();
        Path source = directory.resolve("Guide.java");
        Files.writeString(
                source,
                "import io.lockstep.client.*;\nimport java.time.Duration;\nimport java.util.Optional;\n"
                        + "class Guide {\nKvClient client, a, b;\nKeyspace keys;\n" + String.join("", methods) + "}\n");

        ByteArrayOutputStream complaints = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        complaints,
                        "-proc:none",
                        "-Xlint:deprecation",
                        "-Werror",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        directory.toString(),
                        source.toString());

        assertThat(exitCode).as(complaints.toString(StandardCharsets.UTF_8)).isZero();
    }
}
