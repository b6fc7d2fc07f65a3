package io.lockstep.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JsonLinesStreamTest {
    @Test
    void pieces_ofLinesOfAnyLength_endInsideAnObjectUntilTheLast() throws IOException {
        for (int length = 0; length < 70; length++) {
            String line = "{\"key\":\"" + "x".repeat(length) + "\"}\n";
            List<String> pieces = new ArrayList<>();
            JsonLinesStream lines = new JsonLinesStream(new ByteArrayOutputStream() {
                @Override
                public synchronized void write(byte[] bytes, int from, int count) {
                    pieces.add(new String(bytes, from, count, UTF_8));
                }
            });

            for (int page = 0; page < 3; page++) {
                lines.write(line.repeat(512).getBytes(UTF_8));
                lines.flush();
            }

            assertThat(pieces)
                    .isNotEmpty()
                    .allMatch(piece -> piece.length() <= 4096 && !piece.endsWith("}") && !piece.endsWith("\n"));
            lines.finish();
            assertThat(String.join("", pieces)).isEqualTo(line.repeat(3 * 512));
        }
    }
}
