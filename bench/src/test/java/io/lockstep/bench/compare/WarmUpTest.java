package io.lockstep.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class WarmUpTest {
    private static final JitCompilers NONE = new JitCompilers(Map.of(), false);

    @TempDir
    Path threads;

    private static WarmUp.Round round(long ticks, boolean busy) {
        return new WarmUp.Round(4, NONE, new JitCompilers(Map.of(Path.of("1"), ticks), busy));
    }

    @Test
    void warmUp_withAStarvedCompiler_continuesUntilItRests() throws Exception {
        var rounds = List.of(round(500, false), round(5, true), round(5, false)).iterator();

        assertThat(WarmUp.begun("put", 0).untilRested(90, rounds::next).summary())
                .isEqualTo("put: the compilers rest after 12 s");
    }

    @Test
    void warmUp_atItsLimit_saysSo() throws Exception {
        assertThat(WarmUp.begun("put", 3)
                        .untilRested(10, () -> round(100, false))
                        .summary())
                .isEqualTo(
                        "put: the warm-up reached its limit after 11 s, with the compilers at 0.50 cores: raise --first-warmup");
    }

    @Test
    void warmUp_thatSeesNoCompiler_takesAllItsTime() throws Exception {
        assertThat(WarmUp.begun("put", 0).untilRested(8, () -> new WarmUp.Round(4, NONE, NONE)))
                .isEqualTo(new WarmUp("put", 8, 0, false));
    }

    @Test
    void compilers_ofWhichOneEnds_countOnlyTheirNewTime() throws IOException {
        thread(1, "(java) R", 10);
        thread(2, "(C2 CompilerThre) S", 100);
        Path ending = thread(3, "(C1 CompilerThre) R", 900);
        JitCompilers before = JitCompilers.read(List.of(threads));
        thread(1, "(java) R", 700);
        thread(2, "(C2 CompilerThre) S", 125);
        Files.delete(ending);
        JitCompilers after = JitCompilers.read(List.of(threads));

        assertThat(before.busy()).isTrue();
        assertThat(after.busy()).isFalse();
        assertThat(after.cpuSecondsSince(before)).isEqualTo(0.5);
    }

    private Path thread(int id, String nameAndState, int ticks) throws IOException {
        return Files.writeString(
                Files.createDirectories(threads.resolve("" + id)).resolve("stat"),
                id + " " + nameAndState + " 1 1 1 0 -1 64 9 0 0 0 " + ticks + " " + ticks + " 0 0 30 10");
    }
}
