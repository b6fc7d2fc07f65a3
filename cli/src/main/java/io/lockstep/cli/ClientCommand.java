package io.lockstep.cli;

import io.lockstep.cli.output.Text;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that asks the servers: opens a client, prints what {@link #run} put together, explains what failed. */
abstract class ClientCommand implements Callable<Integer> {
    @Mixin
    Connection connection = new Connection();

    @Mixin
    OutputOptions output = new OutputOptions();

    private final Console console;

    ClientCommand(Console console) {
        this.console = console;
    }

    final Console console() {
        return console;
    }

    /** @return the exit code */
    abstract int run(KvClient client, Text out);

    @Override
    public Integer call() throws IOException {
        console.shared().ifPresent(shared -> shared.fill(connection));
        check();
        KvClient client = open();
        Text out = console.text();
        try {
            return run(client, out);
        } catch (ClientException failed) {
            throw new CommandFailed(
                    Explain.failure(failed, connection.who(console).isPresent()));
        } finally {
            out.writeTo(console.out());
            // Also where the process is about to end: the JVM gives a thread that waits for the network 300 ms to come
            // back.
            if (console.shared().isEmpty()) {
                client.close();
            }
        }
    }

    private KvClient open() {
        return console.shared().isPresent()
                ? console.shared().get().client(console, connection, readsInput())
                : connection.open(console, readsInput(), lasts());
    }

    /** Prints at once what a command that lasts has to say. */
    final void print(Text text) {
        try {
            text.writeTo(console.out());
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }

    /** Whether it reads standard input, so that no password can be read there. */
    boolean readsInput() {
        return false;
    }

    /** Whether it waits for what others do, for as long as that takes. */
    boolean lasts() {
        return false;
    }

    /** Refuses options that do not go together, before anything is connected. */
    void check() {}
}
