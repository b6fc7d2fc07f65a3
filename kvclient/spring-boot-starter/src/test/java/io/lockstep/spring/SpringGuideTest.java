package io.lockstep.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The Java code of docs/use/spring.md stands in a test, word for word: so it compiles and runs. */
final class SpringGuideTest {
    private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern SETTING = Pattern.compile("\"name\": \"(lockstep\\.[a-z.-]+)\",\\s+\"type\"");

    private final String page = read(Path.of("../../docs/use/spring.md"));

    @Test
    void everyBlock_standsInATest() throws IOException {
        String code = sources("src/test");
        List<String> parts = BLOCK.matcher(page)
                .results()
                .flatMap(block -> Stream.of(block.group(1).split("\n\n+")))
                .toList();
        assertThat(parts)
                .hasSizeGreaterThan(5)
                .allSatisfy(part -> assertThat(code).contains(flat(part)));
    }

    @Test
    void everySetting_thatEditorsKnow_isInThePage() throws IOException {
        try (InputStream metadata =
                LockstepProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            String json = new String(metadata.readAllBytes(), StandardCharsets.UTF_8);
            List<String> settings = SETTING.matcher(json.substring(json.indexOf("\"properties\"")))
                    .results()
                    .map(found -> found.group(1))
                    .toList();
            assertThat(settings)
                    .hasSizeGreaterThan(5)
                    .allSatisfy(setting -> assertThat(page).contains("`" + setting + "`"));
        }
    }

    private static String sources(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(folder))) {
            return files.filter(file -> file.toString().matches(".*\\.java"))
                    .map(file -> flat(read(file)))
                    .collect(Collectors.joining("\n"));
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without indentation and line breaks, which the formatter chooses. */
    private static String flat(String code) {
        return code.replaceAll("\\s+", "");
    }
}
