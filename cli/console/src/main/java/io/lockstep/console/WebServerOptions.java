package io.lockstep.console;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.console.http.ConsoleHttpServer;
import java.io.IOException;
import java.net.BindException;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Option;

/** The options that say where the page is served, and whether it is opened. */
final class WebServerOptions {
    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The port of the page on 127.0.0.1. Default: any free port.")
    int port;

    @Option(names = "--no-open", description = "Only print the link, and do not open a browser.")
    boolean noOpen;

    ConsoleHttpServer listen() throws IOException {
        if (port < 0 || port > 65_535) {
            throw CommandFailed.usage("--port is " + port + "; it must be between 1 and 65535");
        }
        try {
            return new ConsoleHttpServer(port);
        } catch (BindException taken) {
            throw new CommandFailed("cannot listen on 127.0.0.1:" + port + " (" + taken.getMessage()
                    + "): give another --port, or omit it for a free one");
        }
    }

    /** Prints the link, opens it, and blocks until the thread is interrupted or the process ends. */
    void show(ConsoleHttpServer server, Console console, String note) throws InterruptedException {
        console.printLine(server.link());
        console.note(note);
        if (!noOpen && !BrowserLauncher.open(server.link(), console)) {
            console.note("No browser could be opened here: copy the link into one.");
        }
        new CountDownLatch(1).await();
    }
}
