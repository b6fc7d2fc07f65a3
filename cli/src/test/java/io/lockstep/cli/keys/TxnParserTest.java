package io.lockstep.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.TxnRequest;
import io.lockstep.cli.KvRun;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the tables, a slash is a line end. */
final class TxnParserTest {
    private static TxnRequest read(InputStream in) throws IOException {
        return new TxnParser(KvRun.in(Path.of(".")).console(in, OutputStream.nullOutputStream()), false).read();
    }

    private static TxnRequest read(String text) throws IOException {
        return read(new ByteArrayInputStream(text.getBytes(UTF_8)));
    }

    @Test
    void read_longQuotedValues_areWhole() throws IOException {
        String quoted = '"' + "x\\\"".repeat(200_000) + '"';

        TxnRequest txn = read("value(" + quoted + ") != " + quoted + "\n\nput k " + quoted + "\n\n\n");

        String value = "x\"".repeat(200_000);
        assertThat(List.of(
                        txn.getCompare(0).getKey(),
                        txn.getCompare(0).getValue(),
                        txn.getSuccess(0).getRequestPut().getValue()))
                .allMatch(read -> read.toStringUtf8().equals(value));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        ``                                | the input is empty
        ///                               | the input is empty
        mod("a") > "0"/                   | ends after line 1
        mod("a") > "0"//                  | ends after line 2
        /put a 1/                         | ends after line 2
        /put a 1/put b 2                  | line 3 (put b 2) has no line end
        /put a 1//put b 2//put c 3/       | line 6 (put c 3) follows the end
        ///put c 3///                     | line 4 (put c 3) follows the end
        /put a "open///                   | line 2 (put a "open): the quote " is not closed
        /put a 'open///                   | the quote ' is not closed
        /put a "b"c///                    | a blank must follow
        /put a “Müller”///                | line 2 (put a “Müller”): “ is a typographic quote
        value(„a“) = "1"////              | „ is a typographic quote
        value("a") = ‘1’////              | ‘ is a typographic quote
        value("a") = "1" or more////      | something follows the value
        value("a") == 1////               | "==" is none of
        value("a") =////                  | write a condition as in
        /put a "\\x+1"///                 | an escape sequence is invalid
        /put a "\\ud800"///               | is not a valid character
        /put a "\\ä"///                   | \\ä is not an escape sequence
        /put a b Müller///                | "Müller" is one word too many
        //put a 1//                       | can never run
        /get a --at 1h///                 | can't have --at
        /put a 1 --ack sites///           | can't have --ack sites
        /put a 1 --if-mod-rev 4///        | write the condition mod("KEY") = "4"
        /del a --ack all///               | can't have --ack all
        /put a b --endpoints x:1///       | can't name a cluster
        """)
    void read_inputThatIsNotWhole_isRefused(String input, String why) {
        assertThatThrownBy(() -> read(input.replace('/', '\n')))
                .isInstanceOf(CommandFailed.class)
                .hasMessageStartingWith("nothing was run: ")
                .hasMessageContaining(why);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mod(a)!=0//put a 1//", "mod( 'a' ) != 0//put a 1//get a/", "mod(a) != 0//put a 1//// /"})
    void read_lastSectionWritesNothing_needsNoLastBlankLine(String input) throws IOException {
        assertThat(read(input.replace('/', '\n')).toBuilder().clearFailure().build())
                .isEqualTo(read("mod(\"a\") != \"0\"\n\nput a 1\n\n\n"));
    }

    @Test
    void read_lastSectionWritesAndLacksItsBlankLine_isAcceptedWithANote() throws IOException {
        String text = "mod(a) > 0\n\nput a 1\n\nput b 2\n";
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        Console console = KvRun.in(Path.of(".")).console(new ByteArrayInputStream(text.getBytes(UTF_8)), said);

        assertThat(new TxnParser(console, false).read()).isEqualTo(read(text + "\n"));
        assertThat(said.toString(UTF_8)).contains("ends with line 5");
    }

    @Test
    void words_withQuotesInside_keepThem() {
        assertThat(TxnLineParser.words("put it's {\"a\":1} '\\n' \"\\101\\x42\\n\" \"\""))
                .containsExactly("put", "it's", "{\"a\":1}", "\\n", "AB\n", "");
    }

    @Test
    void read_fileAsEditorsAndWindowsSaveIt_isTheSameTransaction() throws IOException {
        String plain = "value(\"ä\") = \"😀\"\n\nput a 1\n\ndel a\n\n";
        String windows = "\ufeff" + plain.replace("\n", "\r\n");

        for (byte[] saved : List.of(
                windows.getBytes(UTF_8),
                windows.getBytes(UTF_16LE),
                windows.getBytes(UTF_16BE),
                (plain + "\u001a").getBytes(UTF_8),
                plain.replace('\n', '\r').getBytes(UTF_8))) {
            assertThat(read(new ByteArrayInputStream(saved))).isEqualTo(read(plain));
        }
    }

    @Test
    void read_pipeThatStaysOpen_returns() throws IOException {
        try (PipedOutputStream program = new PipedOutputStream()) {
            InputStream pipe = new PipedInputStream(program);
            program.write("\nput a 1\n\n\n".getBytes(UTF_8));

            assertThat(read(pipe).getSuccessCount()).isOne();
        }
    }
}
