package io.lockstep.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RereadableInputTest {
    @Test
    void pipe_isReadAsFarAsNeeded_andThenAgainFromItsStart() throws IOException {
        byte[] bytes = new byte[300_000];
        new Random(1).nextBytes(bytes);
        InputStream pipe = new ByteArrayInputStream(bytes);

        try (RereadableInput input = RereadableInput.copyOf(pipe, bytes.length)) {
            assertThat(input.fromStart().readNBytes(10)).isEqualTo(Arrays.copyOf(bytes, 10));
            assertThat(pipe.available()).isGreaterThan(200_000);
            assertThat(input.fromStart().readAllBytes()).isEqualTo(bytes);
            assertThat(input.fromStart().readAllBytes()).isEqualTo(bytes);
        }
    }

    @Test
    void pipe_thatWouldFillTheDisk_isRefused() throws IOException {
        try (RereadableInput input = RereadableInput.copyOf(new ByteArrayInputStream(new byte[2 << 20]), 1 << 20)) {
            assertThatThrownBy(() -> input.fromStart().readAllBytes())
                    .hasMessageStartingWith("the input is longer than 1 MiB");
        }
    }
}
