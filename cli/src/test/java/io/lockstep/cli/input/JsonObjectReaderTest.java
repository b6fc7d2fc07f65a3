package io.lockstep.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonObjectReaderTest {
    private static final String GOOD = "{\"key\":\"a\"}\n";

    /** Returns each object's line and key. A mistake's message gets its line. */
    private static List<String> keys(byte[] file) {
        JsonObjectReader reader = new JsonObjectReader(new ByteArrayInputStream(file));
        List<String> keys = new ArrayList<>();
        try {
            while (reader.hasNext()) {
                String key = reader.next().bytes("key").orElseThrow().toStringUtf8();
                keys.add(reader.line() + " " + key);
            }
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(reader.line() + ": " + wrong.getMessage(), wrong);
        }
        return keys;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\ufeff", "\ufeff\r\n"})
    void blankFile_hasNoObjects(String text) {
        assertThat(keys(text.getBytes(UTF_8))).isEmpty();
    }

    @Test
    void filesOfWindows_thatWereJoined_haveAllObjects() {
        String joined = "\ufeff{\"key\":\"ä\"}\r\n\ufeff{\"key\":\"\ufffd\"}{\"key\":\"😀\",\"ttl\":null}\r\n\u001a";

        for (byte[] file : List.of(joined.getBytes(UTF_8), joined.getBytes(UTF_16LE))) {
            assertThat(keys(file)).containsExactly("1 ä", "2 \ufffd", "2 😀");
        }
    }

    @Test
    void file_cutAtAnyByteOfAnObject_isRefusedAsCutOff() {
        byte[] whole = (GOOD + "{\"key\":\"ä\\n\\u003c\",\"ttl\":60,\"expired\":true}").getBytes(UTF_8);

        for (int length = GOOD.length() + 1; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> keys(cut)).hasMessageStartingWith("2: the file is cut off");
        }
    }

    @Test
    void utf16_cutWithinACharacter_isRefused() {
        byte[] whole = (GOOD + GOOD).getBytes(UTF_16);

        assertThatThrownBy(() -> keys(Arrays.copyOf(whole, whole.length - 1)))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("cut off or damaged");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"key":"a","key":"b"}  | "key" appears twice
        {"key":"Müller"}       | this is not UTF-8
        {"key":1.5}            | expected a text in quotes or a whole number for "key"
        {"key":["a"]}          | expected a text in quotes or a whole number for "key"
        {key:"a"}              | this is not valid JSON (malformed JSON at column 3): correct the line
        {"key":'a'}            | this is not valid JSON
        {"key":"a",}           | this is not valid JSON
        {"key":"\\d"}          | this is not valid JSON (Invalid escape sequence at column 11)
        {"key":"wrapped        | this is not valid JSON (Unescaped control characters
        {"key":"a"},           | this is not a JSON object
        kv: it failed          | this is not a JSON object
        7                      | this is not a JSON object
        """)
    void mistake_isNamedWithItsLine(String line, String message) {
        String text = GOOD.repeat(2000) + line + "\n" + GOOD.repeat(2000);

        assertThatThrownBy(() -> keys(text.getBytes(ISO_8859_1)))
                .hasMessageStartingWith("2001: " + message)
                .hasMessageNotContaining("\n");
    }

    @Test
    @Tag("full")
    void object_aboveTheSizeLimit_isRefused() {
        byte[] file = ("{\"key\":\"" + "x".repeat(65 << 20)).getBytes(UTF_8);

        assertThatThrownBy(() -> keys(file)).hasMessage("1: the object is longer than 64 MiB");
    }
}
