package io.lockstep.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.SplittableRandom;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class ValuePoolTest {
    @ParameterizedTest
    @CsvSource({"true, 0.25, 0.4", "false, 1, 1.01"})
    void values_inABlockOfFour_compressOnlyIfAsked(boolean compressible, double least, double most) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        ValuePool pool = new ValuePool(random, compressible);
        ByteArrayOutputStream block = new ByteArrayOutputStream();

        try (OutputStream out = new DeflaterOutputStream(block)) {
            for (int i = 0; i < 4; i++) {
                pool.value(random, 4096).writeTo(out);
            }
        }

        assertThat(block.size() / (4.0 * 4096)).isBetween(least, most);
    }
}
