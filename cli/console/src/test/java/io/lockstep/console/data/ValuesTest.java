package io.lockstep.console.data;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ValuesTest {
    @Test
    void text_thatABrowserWouldChangeOrHide_isEscapedAndNotPlain() {
        assertThat(DisplayBytes.value(copyFromUtf8("grüß\n\t$1 \\")).plain()).isTrue();
        assertThat(DisplayBytes.value(copyFromUtf8("a\r\n"))).isEqualTo(new DisplayBytes("YQ0K", "a\\x0d\n", 3, false));
        assertThat(DisplayBytes.key(copyFromUtf8("a b ")).text()).isEqualTo("a b\\x20");
        assertThat(DisplayBytes.key(ByteString.fromHex("61e280ae0a")).text()).isEqualTo("a\\xe2\\x80\\xae\\x0a");
    }

    @Test
    void json_keepsItsNumbersAndRepeatedNames_andNothingElseCountsAsJson() {
        assertThat(JsonPrettyPrinter.of(copyFromUtf8("{\"a\":1.10,\"a\":null}")))
                .contains("{\n  \"a\": 1.10,\n  \"a\": null\n}");
        for (String other : List.of("{a:1}", "{} {}", "[1,", "[section]", "[".repeat(100_000))) {
            assertThat(JsonPrettyPrinter.of(copyFromUtf8(other))).isEmpty();
        }
    }

    @Test
    void difference_deepInALongValue_isShownWithItsContext() {
        String lines = IntStream.range(0, 100_000).mapToObj(Integer::toString).collect(Collectors.joining("\n"));

        assertThat(LineDiff.between(copyFromUtf8(lines), copyFromUtf8(lines.replace("50000", "new"))))
                .containsExactly("  49998", "  49999", "- 50000", "+ new", "  50001", "  50002");
    }

    @Test
    void difference_thatIsTooLong_isWholeUntilItIsAbridged() {
        List<String> whole = LineDiff.between(copyFromUtf8("a\n".repeat(100_000)), copyFromUtf8("b\n".repeat(100_000)));

        assertThat(Collections.frequency(whole, "- a")).isEqualTo(100_000);
        assertThat(Collections.frequency(whole, "+ b")).isEqualTo(100_000);
        assertThat(LineDiff.abridged(whole)).hasSize(201).endsWith("… further differences are not shown");
    }

    @Test
    void difference_deepInALongLine_isShownWithItsContext() {
        String line = "a".repeat(5_000) + "%s" + "z".repeat(5_000);
        String shown = "…" + "a".repeat(40) + "%s" + "z".repeat(40) + "…";

        assertThat(LineDiff.between(copyFromUtf8(line.formatted("old")), copyFromUtf8(line.formatted("newer"))))
                .containsExactly("- " + shown.formatted("old"), "+ " + shown.formatted("newer"));
    }

    @Test
    void difference_onlyInTheLayoutOfJson_isShown() {
        assertThat(LineDiff.between(copyFromUtf8("[1]"), copyFromUtf8("[ 1 ]"))).containsExactly("- [1]", "+ [ 1 ]");
    }
}
