package io.lockstep.cli.command;

import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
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
        try (Progress unused = progress()) {
            return run(client, out);
        } catch (ClientException failed) {
            boolean loggedIn = connection.who(console).isPresent();
            throw new CommandFailed(
                    offersStaleReads() ? Explain.ofRead(failed, loggedIn) : Explain.failure(failed, loggedIn));
        } finally {
            try {
                out.writeTo(console.out());
            } finally {
                // Close the client even just before exit, or the JVM would wait 300 ms for its network thread.
                if (console.shared().isEmpty()) {
                    client.close();
                }
            }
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

    /** Prints the text immediately, for a command that streams its output. */
    public final void print(Text text) {
        try {
            text.writeTo(console.out());
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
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
