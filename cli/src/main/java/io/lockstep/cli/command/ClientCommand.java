package io.lockstep.cli.command;

import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/**
 * A command that calls the servers. This class opens the client, prints the output of {@link #run}, and explains
 * failures.
 */
public abstract class ClientCommand implements Callable<Integer> {
    @Mixin
    public ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    public OutputOptions output = new OutputOptions();

    private final Console console;

    public ClientCommand(Console console) {
        this.console = console;
    }

    public final Console console() {
        return console;
    }

    /** @return the exit code */
    public abstract int run(KvClient client, OutputBuffer out);

    @Override
    public Integer call() throws IOException {
        console.shared().ifPresent(shared -> shared.fill(connection));
        output.choose(this);
        try {
            check();
            return ask(open());
        } catch (CommandFailed failed) {
            throw failed.reworded(connection.adaptAdvice(String.valueOf(failed.getMessage()), console));
        }
    }

    private int ask(KvClient client) throws IOException {
        OutputBuffer out = console.buffer();
        // A closed pipe ends a command silently, so it must not hide another failure.
        boolean hasFailed = true;
        try (ProgressIndicator _ = progress()) {
            int exitCode = run(client, out);
            hasFailed = exitCode != CommandFailed.DONE && TerminalDetector.isPiped(console);
            return exitCode;
        } catch (ClientException failed) {
            new CatchUpCheck(connection, console).explain(failed, client.endpoints());
            boolean loggedIn = connection.logInUser(console).isPresent();
            throw new CommandFailed(
                    offersStaleReads()
                            ? ErrorExplainer.ofRead(failed, loggedIn)
                            : ErrorExplainer.failure(failed, loggedIn));
        } catch (CommandFailed | UncheckedIOException failed) {
            hasFailed = !ExceptionMessages.of(failed).contains(OutputBuffer.LOST);
            throw failed;
        } finally {
            finish(client, out, hasFailed);
        }
    }

    private void finish(KvClient client, OutputBuffer out, boolean hasFailed) throws IOException {
        boolean isPrinted = tryPrint(out);
        // Close the client even just before exit, or the JVM would wait 300 ms for its network thread.
        if (console.shared().isEmpty()) {
            client.close();
        }
        if (!isPrinted && !hasFailed) {
            throw new IOException(OutputBuffer.LOST);
        }
    }

    /** Returns the progress line that a terminal shows during a slow {@link #run}. A nested progress replaces it. */
    public ProgressIndicator progress() {
        return isLongRunning()
                ? ProgressIndicator.paused(console)
                : ProgressIndicator.of(console, "waiting for the cluster");
    }

    /** Whether the command supports this output format. */
    public boolean supportsFormat(Format format) {
        return format != Format.table;
    }

    /** Whether the command also has {@code -w protobuf}. */
    public boolean printsProtobuf() {
        return false;
    }

    private KvClient open() {
        return console.shared().isPresent()
                ? console.shared().get().client(console, connection, readsInput())
                : connection.open(console, readsInput(), isLongRunning());
    }

    /** Prints the text immediately. A closed pipe ends the command silently, so it must have nothing left to change. */
    public final void print(OutputBuffer out) {
        try {
            out.writeTo(console.out());
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }

    /**
     * Prints the text immediately, or fails with a message.
     *
     * @param undone what the command leaves undone if it ends here
     */
    public final void print(OutputBuffer out, String undone) {
        if (!tryPrint(out)) {
            throw new CommandFailed(undone
                    + ": standard output is closed, or full; send it to a file, or to a program that reads all of it");
        }
    }

    /** Prints the text immediately, and returns false if standard output is closed or full. */
    public final boolean tryPrint(OutputBuffer out) {
        try {
            out.writeTo(console.out());
            return true;
        } catch (IOException closed) {
            return false;
        }
    }

    /** Whether the command reads standard input, which then can't supply a password. */
    public boolean readsInput() {
        return false;
    }

    /** Whether the command has {@code --consistency stale}. */
    public boolean offersStaleReads() {
        return false;
    }

    /** Whether the command waits indefinitely, as a watch or a lock does. */
    public boolean isLongRunning() {
        return false;
    }

    /** Validates the options before a connection is opened. */
    public void check() {}
}
