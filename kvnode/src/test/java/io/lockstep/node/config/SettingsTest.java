package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class SettingsTest {
    private static final String TABLE_HEAD = "| topic | settings |\n";

    /** {@link SampleFileTest} checks the descriptions, in the file to which the page refers. */
    @Test
    void docs_haveTheTableOfSettings() throws IOException {
        String page = Files.readString(Path.of("../docs/operate/settings.md"));
        int start = page.indexOf(TABLE_HEAD);
        assertThat(start).as("a table that begins with " + TABLE_HEAD).isNotNegative();
        String table = page.substring(start, page.indexOf("\n\n", start));
        assertThat(Pattern.compile("`--([^`]+)`").matcher(table).results().map(flag -> flag.group(1)))
                .as("the table in docs/operate/settings.md")
                .containsExactlyInAnyOrderElementsOf(
                        Settings.all().stream().map(Setting::name).toList());
    }

    @Test
    void everySetting_isAFieldAndAFlag() {
        List<String> flags = new CommandLine(new NodeFlags())
                .getCommandSpec().options().stream()
                        .map(option -> option.longestName().substring(2))
                        .toList();
        long fields = Stream.of(Settings.class.getDeclaredFields())
                // A second view of PEER_LISTENERS.
                .filter(field -> !field.getName().equals("LISTEN_PEER_URLS"))
                .map(Field::getType)
                .filter(Setting.class::equals)
                .count();
        assertThat(flags)
                .containsExactlyElementsOf(
                        Settings.all().stream().map(Setting::name).toList());
        assertThat(flags).hasSize((int) fields).doesNotHaveDuplicates();
    }

    /** A default that its own range refuses would only show when somebody starts a node without the flag. */
    @Test
    void everyDefault_isAllowed() {
        Settings.all().stream()
                .filter(setting -> setting.standardText() != null)
                .forEach(setting -> assertThat(setting.standard()).isNotNull());
    }

    private static boolean asked(String value) {
        return Settings.CLIENT_CERT_AUTH.parse(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "t", "T", "true", "TRUE", "True"})
    void truth_inEveryFormOfGo_isTrue(String text) {
        assertThat(asked(text)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "f", "F", "false", "FALSE", "False"})
    void untruth_inEveryFormOfGo_isFalse(String text) {
        assertThat(asked(text)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "on", "2", "", "tru", "no"})
    void anythingElse_isNeither(String text) {
        assertThatThrownBy(() -> asked(text))
                .isInstanceOf(ConfigException.class)
                .hasMessage("--client-cert-auth: \"" + text + "\" is neither \"true\" nor \"false\"");
    }
}
