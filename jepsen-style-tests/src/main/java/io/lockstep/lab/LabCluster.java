package io.lockstep.lab;

import io.grpc.Channel;
import io.lockstep.harness.process.ProblemList;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The lab's cluster of three members, numbered from 1, and the faults that can be injected into it. Only
 * {@link #channel} and {@link #reconnect} may be called by other threads than the lab's. Closing this object, or
 * Ctrl-C, removes the cluster.
 */
interface LabCluster extends AutoCloseable {
    int NODES = 3;

    /** Describes for the page how the members are isolated from each other. */
    String isolation();

    /** Returns the members' client addresses in order, as {@code host:port}. */
    List<String> endpoints();

    /** Returns the channel to a member, which stays valid until the cluster is closed. */
    Channel channel(int node);

    /** Resets the reconnect backoff of the channels, so that the next call tries a restarted member. */
    void reconnect();

    Optional<Integer> leader();

    /** Waits until every member answers and knows a leader. Reports a problem if one does not. */
    ProblemList awaitReady(Duration timeout);

    /** Partitions a member from the other members. Clients still reach it. */
    void cutOff(int node);

    /** Ends the partition. */
    void heal();

    /** Stops a member abruptly, like a crash. */
    void kill(int node);

    void start(int node) throws IOException;

    @Override
    void close();
}
