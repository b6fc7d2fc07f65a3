package io.lockstep.bench;

import io.lockstep.bench.ceiling.NullServer;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadSpec;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the null server until it is interrupted. */
@Command(
        name = "null-server",
        description = "Run a server that answers puts and reads from memory, as the upper limit for comparisons.")
final class NullServerCommand extends MeasurementCommand {

    @Option(names = "--port", paramLabel = "PORT", description = "Port on the loopback interface; 0 takes a free one.")
    int port;

    @Override
    boolean measure() throws InterruptedException {
        within("--port", port, 0, LoadSpec.MAX_PORT);
        try (NullServer server = new NullServer(port)) {
            printLine("null server at %s", server.endpoint());
            server.awaitEnd();
            return true;
        } catch (IOException e) {
            throw new LoadFailedException("cannot listen on port " + port + ": " + e.getMessage());
        }
    }
}
