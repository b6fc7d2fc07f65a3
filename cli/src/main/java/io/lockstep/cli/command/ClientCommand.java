package io.lockstep.cli.command;

import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.proto.failure.Reason;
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
    public Connection connection = new Connection();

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
    public abstract int run(KvClient client, Text out);

    @Override
    public Integer call() throws IOException {
        console.shared().ifPresent(shared -> shared.fill(connection));
        output.choose(this);
        try {
            check();
            return ask(open());
        } catch (CommandFailed failed) {
            throw failed.reworded(Hints.with(connection.typed(), String.valueOf(failed.getMessage())));
        }
    }

    private int ask(KvClient client) throws IOException {
        Text out = console.text();
        // A closed pipe ends a command silently, so it must not hide another failure.
        boolean hasFailed = true;
        try (Progress unused = progress()) {
            int exitCode = run(client, out);
            hasFailed = exitCode != CommandFailed.DONE && StandardStreams.isPiped(console);
            return exitCode;
        } catch (ClientException failed) {
            boolean loggedIn = connection.who(console).isPresent();
            throw new CommandFailed(
                    offersStaleReads() ? Explain.ofRead(failed, loggedIn) : Explain.failure(failed, loggedIn));
        } catch (CommandFailed | UncheckedIOException failed) {
            hasFailed = !Reason.of(failed).contains(Text.LOST);
            throw failed;
        } finally {
            finish(client, out, hasFailed);
        }
    }

    private void finish(KvClient client, Text out, boolean hasFailed) throws IOException {
        boolean isPrinted = tryPrint(out);
        // Close the client even just before exit, or the JVM would wait 300 ms for its network thread.
        if (console.shared().isEmpty()) {
            client.close();
        }
        if (!isPrinted && !hasFailed) {
            throw new IOException(Text.LOST);
        }
    }

    /** Returns the progress line that a terminal shows during a slow {@link #run}. A nested progress replaces it. */
    public Progress progress() {
        return lasts() ? Progress.paused(console) : Progress.of(console, "waiting for the cluster");
    }

    /** Whether the command supports this output format. */
    public boolean prints(Format format) {
        return format != Format.table;
    }

    private KvClient open() {
        return console.shared().isPresent()
                ? console.shared().get().client(console, connection, readsInput())
                : connection.open(console, readsInput(), lasts());
    }

    /** Prints the text immediately. A closed pipe ends the command silently, so it must have nothing left to change. */
    public final void print(Text text) {
        try {
            text.writeTo(console.out());
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }

    /**
     * Prints the text immediately, or fails with a message.
     *
     * @param undone what the command leaves undone if it ends here
     */
    public final void print(Text text, String undone) {
        if (!tryPrint(text)) {
            throw new CommandFailed(undone
                    + ": standard output is closed, or full; send it to a file, or to a program that reads all of it");
        }
    }

    /** Prints the text immediately, and returns false if standard output is closed or full. */
    public final boolean tryPrint(Text text) {
        try {
            text.writeTo(console.out());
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
    public boolean lasts() {
        return false;
    }

    /** Validates the options before a connection is opened. */
    public void check() {}
}
