package io.lockstep.cli.local;

import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.proto.host.PortProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Chooses client ports for an additional local site: from 12379 up, not in use, and not assigned to another site. */
public final class FreePorts {
    private static final int LOWEST = 12_379;
    /** The search for free ports stops here, at the client port of the first site's second node. */
    private static final int BEYOND = 22_379;

    private static final int STEP = 100;

    private FreePorts() {}

    /** @param root the folder of the first site */
    public static List<Integer> of(Path root, int count) throws IOException {
        Set<Integer> promised = new HashSet<>();
        for (LocalSite site : LocalSite.all(root)) {
            promised.addAll(site.cluster().clientPorts());
        }
        List<Integer> found = new ArrayList<>();
        for (int port = LOWEST; port < BEYOND && found.size() < count; port += STEP) {
            if (!promised.contains(port) && isFree(port) && isFree(port + 1)) {
                found.add(port);
            }
        }
        if (found.size() < count) {
            throw new CommandFailed("no " + count + " ports are free between " + LOWEST + " and " + BEYOND
                    + ": choose some with --client-ports");
        }
        return List.copyOf(found);
    }

    static boolean isFree(int port) {
        try {
            PortProbe.requireFree(new InetSocketAddress("127.0.0.1", port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
