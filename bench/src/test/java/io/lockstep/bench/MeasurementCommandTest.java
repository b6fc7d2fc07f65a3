package io.lockstep.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.bench.load.LoadFailedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("full")
class MeasurementCommandTest {
    @Test
    void call_thatFails_closesAllNewestFirstAndPrintsOneLine() {
        List<String> closed = new ArrayList<>();
        MeasurementCommand failing = new MeasurementCommand() {
            @Override
            boolean measure() {
                own(() -> closed.add("cluster"));
                own(() -> {
                    closed.add("writer");
                    throw new IOException("closing fails too");
                });
                throw new LoadFailedException("100 % lost");
            }
        };
        StringWriter err = new StringWriter();
        assertThat(new CommandLine(failing).setErr(new PrintWriter(err)).execute())
                .isOne();
        assertThat(closed).containsExactly("writer", "cluster");
        assertThat(err.toString().lines()).containsExactly("100 % lost");
    }
}
