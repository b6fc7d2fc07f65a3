package io.lockstep.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.TxnRequest;
import io.lockstep.cli.KvRun;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Any input of {@code kv txn} is a transaction, or is refused with a message. */
public final class TxnFuzzTest {
    private static final String SAMPLE = """
            mod("a b") > "0"
            value("k\\x00\\u00e9") != "v\\n"
            lease("k") = "1f"
            version('k') < "3"

            put "a b" "hello again" --lease=1f --prev-kv
            del a --prefix

            get a z --rev 3 --limit=2 --sort-by=modify --order DESCEND

            """;

    public static List<byte[]> samples() {
        return List.of(
                SAMPLE.getBytes(StandardCharsets.UTF_8),
                SAMPLE.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        try {
            assertThat(read(input)).isNotEqualTo(TxnRequest.getDefaultInstance());
        } catch (CommandFailed | IOException refused) {
            assertThat(refused.getMessage()).isNotBlank();
        }
    }

    private static TxnRequest read(byte[] input) throws IOException {
        Console console =
                KvRun.in(Path.of("nowhere")).console(new ByteArrayInputStream(input), OutputStream.nullOutputStream());
        return new TxnParser(console, false).read();
    }

    @Test
    void samples_areTransactions() throws IOException {
        for (byte[] sample : samples()) {
            assertThat(read(sample).getCompareCount()).isEqualTo(4);
        }
    }
}
