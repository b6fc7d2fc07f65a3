package io.lockstep.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProgressIndicatorTest {
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
    private final PrintStream plain = new PrintStream(screen, true, UTF_8);
    private final StatusLine line = new StatusLine(plain);

    private static Console console(PrintStream err) {
        return new Console(InputStream.nullInputStream(), err, err, Map.of(), Path.of("."), false);
    }

    /** Returns a progress without a drawing thread, so that the test decides when it is drawn. */
    private ProgressIndicator begun() {
        ProgressIndicator progress = ProgressIndicator.of(console(plain), "working");
        line.begin(progress);
        return progress;
    }

    private String shown() {
        return screen.toString(UTF_8).replace("\r\u001b[K", "<erase>").replaceAll("\u001b\\[\\?7[lh]", "");
    }

    @Test
    void text_ofEachKindOfReport_saysHowFar() throws IOException {
        try (ProgressIndicator progress = ProgressIndicator.of(console(plain), "waiting")) {
            assertThat(progress.text(1)).isEqualTo("waiting, 1 s");
            progress.count(1200, 4800, "keys");
            assertThat(progress.text(2)).isEqualTo("waiting: 1,200 of 4,800 keys (25%), 2 s");
            progress.step("saving");
            assertThat(progress.text(2)).isEqualTo("saving, 2 s");
            ProgressIndicator.Counted counted = progress.counting(OutputStream.nullOutputStream());
            counted.write(new byte[12_000]);
            assertThat(progress.text(3)).isEqualTo("saving: 12 kB, 3 s");
            counted.remaining(51_000);
            assertThat(progress.text(3)).isEqualTo("saving: 12 kB of 63 kB (19%), 3 s");
        }
        assertThat(shown()).isEmpty();
    }

    @Test
    void line_whenEitherStreamPrints_isErasedFirst() {
        ProgressIndicator progress = begun();

        line.draw(progress, "one");
        line.println("a note");
        line.draw(progress, "two");
        line.sharedWith(plain).println("a result");
        line.draw(progress, "three");
        line.end(progress);
        line.draw(progress, "too late");

        assertThat(shown()).isEqualTo("<erase>one<erase>a note\n<erase>two<erase>a result\n<erase>three<erase>");
    }

    @Test
    void line_afterHalfALineOfOutput_isNotDrawn() {
        ProgressIndicator progress = begun();

        line.print("sure? ");
        line.draw(progress, "one");

        assertThat(shown()).isEqualTo("sure? ");
    }

    @Test
    void line_ofNestedSteps_showsTheInnermost() {
        ProgressIndicator outer = begun();
        ProgressIndicator inner = begun();

        line.draw(outer, "hidden");
        line.draw(inner, "inner");
        line.end(inner);
        line.draw(outer, "outer");

        assertThat(shown()).isEqualTo("<erase>inner<erase><erase>outer");
    }

    @Test
    void progress_onATerminal_appearsByItselfAndIsErasedAtTheEnd() throws InterruptedException {
        CountDownLatch drawn = new CountDownLatch(1);
        PrintStream terminal = new PrintStream(screen, true, UTF_8) {
            @Override
            public void flush() {
                drawn.countDown();
            }
        };

        try (ProgressIndicator _ = ProgressIndicator.of(console(new StatusLine(terminal)), "working")) {
            assertThat(drawn.await(2, TimeUnit.MINUTES)).isTrue();
        }

        assertThat(shown()).matches("(<erase>working, \\d+ s)+<erase>");
    }
}
