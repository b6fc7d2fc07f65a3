package io.lockstep.bench;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.grpc.StatusRuntimeException;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.client.ClientException;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The base of the commands. A command checks its options, starts what it needs, measures, and prints. This class then
 * closes what was started, prints a failure as one line, and chooses the exit code.
 */
@Command(mixinStandardHelpOptions = true, sortOptions = false, showDefaultValues = true)
abstract class MeasurementCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    CommandSpec command;

    private final Deque<AutoCloseable> owned = new ArrayDeque<>();

    /** Returns true if the result meets the command's criteria. */
    abstract boolean measure() throws Exception;

    @Override
    public final Integer call() throws Exception {
        try (AutoCloseable all = this::closeOwned) {
            return measure() ? 0 : 1;
        } catch (LoadFailedException | LoopbackCluster.Failure e) {
            printNote(String.valueOf(e.getMessage()));
        } catch (StatusRuntimeException | CompletionException | ClientException e) {
            Throwable cause = e.getCause() instanceof ClientException known ? known : e;
            printNote("a call has failed: " + cause.getMessage());
        }
        return 1;
    }

    /** Closes the resource when the command ends. */
    final <T extends AutoCloseable> T own(T resource) {
        owned.add(resource);
        return resource;
    }

    /** Closes the resources, newest first. A failure to close one does not keep the others open. */
    private void closeOwned() throws Exception {
        if (!owned.isEmpty()) {
            try (AutoCloseable oldest = owned.remove()) {
                closeOwned();
            }
        }
    }

    final ParameterException usage(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    /** Builds a value from the options, and turns an invalid option into a usage error. */
    final <T> T checked(Supplier<T> made) {
        try {
            return made.get();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }

    final void within(String option, int value, int least, int most) {
        checked(() -> LoadSpec.within(option, value, least, most));
    }

    /** Rejects a result file that can't be written. Call it before the measurement, which may take an hour. */
    final void requireWritable(String option, @Nullable Path file) {
        if (file == null) {
            return;
        }
        Path folder = file.toAbsolutePath().resolveSibling("");
        if (Files.isDirectory(file)) {
            throw usage(option + " " + file + " is a folder: name a file");
        }
        if (!Files.isDirectory(folder)) {
            throw usage(option + " " + file + " can't be written: create the folder " + folder + " first");
        }
        if (!Files.isWritable(Files.exists(file) ? file : folder)) {
            throw usage(option + " " + file + " can't be written: permission denied");
        }
    }

    /** Prints a line and flushes it, so that the user sees the progress. */
    final void printLine(String format, Object... values) {
        command.commandLine()
                .getOut()
                .printf(Locale.ROOT, format + "%n", values)
                .flush();
    }

    final void printLine(TextTable table) {
        command.commandLine().getOut().append(table.toString()).flush();
    }

    /** Prints a line to standard error. */
    final void printNote(String line) {
        command.commandLine().getErr().printf("%s%n", line).flush();
    }

    static void writeJson(Path file, Record value) throws IOException {
        Gson gson = new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();
        Files.writeString(file, gson.toJson(value) + "\n");
    }
}
