package application;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;

/** Starts a node for other programs, prints its endpoint, and serves until its input ends. */
public final class Serve {
    private Serve() {}

    public static void main(String... arguments) throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            System.out.println(cluster.endpoint(0));
            System.in.readAllBytes();
        }
    }
}
