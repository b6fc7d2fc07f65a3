package io.lockstep.dist;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;

/**
 * The node that the command line's training runs call. It has a process of its own, which keeps a server's classes out
 * of the commands' caches.
 */
final class AotTrainingServer {
    private AotTrainingServer() {}

    /** Prints its port, and serves until standard input ends. So it stops even if the training run is killed. */
    public static void main(String[] arguments) throws IOException {
        PrintStream out = System.out;
        System.setOut(System.err); // nobody reads standard output after the port
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            out.println(URI.create(cluster.endpoint(0)).getPort());
            System.in.transferTo(OutputStream.nullOutputStream());
        }
        System.exit(0);
    }
}
