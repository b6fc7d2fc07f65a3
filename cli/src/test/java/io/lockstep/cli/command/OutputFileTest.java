package io.lockstep.cli.command;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.cli.usage.CommandFailed;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFileTest {
    private static final OutputFile.Content NEW = out -> out.write("new".getBytes(US_ASCII));
    private static final OutputFile.Content BROKEN = out -> {
        NEW.writeTo(out);
        throw new IOException("the member is gone");
    };

    @TempDir
    Path folder;

    private final ByteArrayOutputStream shown = new ByteArrayOutputStream();

    private OutputFile file(String name) {
        return file(name, new PrintStream(shown, true, US_ASCII), false);
    }

    private OutputFile file(String name, PrintStream out, boolean terminal) {
        InputStream nothing = new ByteArrayInputStream(new byte[0]);
        return OutputFile.named(name, new Console(nothing, out, out, Map.of(), folder, terminal));
    }

    @Test
    void link_isWrittenThrough_evenWhereItsFileIsMissing() throws Exception {
        Files.createSymbolicLink(folder.resolve("latest"), Path.of("link"));
        Files.createSymbolicLink(folder.resolve("link"), Path.of("real"));

        file("latest").write(NEW);
        file("latest").write(NEW);

        assertThat(folder.resolve("latest")).isSymbolicLink();
        assertThat(folder.resolve("link")).isSymbolicLink();
        assertThat(folder.resolve("real")).isRegularFile().hasContent("new");
    }

    @Test
    void linkToItself_isRefused() throws Exception {
        Files.createSymbolicLink(folder.resolve("a"), Path.of("b"));
        Files.createSymbolicLink(folder.resolve("b"), Path.of("a"));

        assertThatThrownBy(() -> file("a").write(NEW)).isInstanceOf(IOException.class);
    }

    @Test
    void brokenTransfer_leavesTheOldFileAndNothingElse() throws Exception {
        Files.writeString(folder.resolve("backup"), "old");

        assertThatThrownBy(() -> file("backup").write(BROKEN)).hasMessage("the member is gone");

        assertThat(folder.resolve("backup")).hasContent("old");
        assertThat(folder).isDirectoryContaining("glob:**/backup").isDirectoryNotContaining("glob:**.part");
    }

    @Test
    void secondWriter_failsWhileTheFirstWrites_doesNotDisturbIt() throws Exception {
        file("backup").write(out -> {
            assertThatThrownBy(() -> file("backup").write(BROKEN)).hasMessage("the member is gone");
            NEW.writeTo(out);
        });

        assertThat(folder.resolve("backup")).hasContent("new");
    }

    @Test
    @Tag("full")
    void namedPipe_getsTheBytesAndStays() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        CompletableFuture<String> read = CompletableFuture.supplyAsync(() -> {
            try {
                return Files.readString(pipe);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });

        file("pipe").write(NEW);

        assertThat(read.join()).isEqualTo("new");
        assertThat(Files.readAttributes(pipe, "isOther")).containsEntry("isOther", true);
    }

    @Test
    void standardOutput_getsTheBytes_unlessItIsATerminal() throws Exception {
        for (String name : new String[] {"-", "/dev/stdout"}) {
            shown.reset();
            file(name).write(NEW);
            assertThat(shown).hasToString("new");
            assertThatThrownBy(() -> file(name, new PrintStream(shown, true, US_ASCII), true))
                    .isInstanceOf(CommandFailed.class)
                    .hasMessageContaining("is a terminal");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void standardOutput_thatNobodyReads_isAFailure() {
        PrintStream closed = new PrintStream(
                new OutputStream() {
                    @Override
                    public void write(int one) throws IOException {
                        throw new IOException("Broken pipe");
                    }
                },
                true,
                US_ASCII);

        assertThatThrownBy(() -> file("-", closed, false).write(NEW)).hasMessageContaining("the output is incomplete");
    }
}
