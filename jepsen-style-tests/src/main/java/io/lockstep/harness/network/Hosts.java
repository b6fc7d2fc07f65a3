package io.lockstep.harness.network;

import io.lockstep.harness.server.ServerKind;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/** Where members live, and what can be cut between them. Clients reach them all the time. */
public sealed interface Hosts extends AutoCloseable permits Network, Relays {
    /** A direction: from one node to another, by node number. */
    record Link(int from, int to) {}

    void up() throws IOException;

    ServerKind.Address address(int node);

    /** What comes before a command to run it there. */
    List<String> runThere(int node);

    /** Replaces what is cut, in one step. */
    void cut(Collection<Link> links);

    /** Tries them, and returns those on which something still passes: the cuts without effect. */
    List<Link> notCut(Collection<Link> links);

    /** True if nothing is cut. */
    boolean isWhole();

    @Override
    void close();
}
