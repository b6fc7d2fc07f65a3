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

/** A command that asks the servers: opens a client, prints what {@link #run} put together, explains what failed. */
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
            throw new CommandFailed(
                    Explain.failure(failed, connection.who(console).isPresent()));
        } finally {
            try {
                out.writeTo(console.out());
            } finally {
                // Also where the process is about to end: the JVM gives a thread that waits for the network 300 ms to
                // come back.
                if (console.shared().isEmpty()) {
                    client.close();
                }
            }
        }
    }

    /** What a terminal shows while {@link #run} takes long, unless that shows something more exact. */
    public Progress progress() {
        return lasts() ? Progress.paused(console) : Progress.of(console, "waiting for the cluster");
    }

    /** Whether it has this format. */
    public boolean prints(Format format) {
        return format != Format.table;
    }

    private KvClient open() {
        return console.shared().isPresent()
                ? console.shared().get().client(console, connection, readsInput())
                : connection.open(console, readsInput(), lasts());
    }

    /** Prints at once what a command that lasts has to say. */
    public final void print(Text text) {
        try {
            text.writeTo(console.out());
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }

    /** Whether it reads standard input, so that no password can be read there. */
    public boolean readsInput() {
        return false;
    }

    /** Whether it waits for what others do, for as long as that takes. */
    public boolean lasts() {
        return false;
    }

    /** Refuses options that do not go together, before anything is connected. */
    public void check() {}
}
