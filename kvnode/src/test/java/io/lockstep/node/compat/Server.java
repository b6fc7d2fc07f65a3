package io.lockstep.node.compat;

import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.lockstep.api.StatusRequest;
import io.lockstep.fixtures.Requests;
import java.time.Duration;

/** A server with a single member, for one test or class: an etcd in a process, or ours in this one. */
interface Server extends AutoCloseable {
    Duration START_TIMEOUT = Duration.ofSeconds(60);

    /** What it is, for messages. */
    String label();

    int clientPort();

    /** Throws, with the end of its log, if it has ended. */
    default void requireAlive() {}

    /** Host and port of the client listener. */
    default String endpoint() {
        return "127.0.0.1:" + clientPort();
    }

    default Connection connect() {
        return new Connection("127.0.0.1", clientPort());
    }

    /** Waits until it leads its cluster of one and answers a linearizable read. */
    default void awaitReady() {
        try (Connection connection = connect()) {
            await(label())
                    .atMost(START_TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> {
                        requireAlive();
                        return leads(connection);
                    });
        }
    }

    private static boolean leads(Connection connection) {
        try {
            return connection.status(StatusRequest.getDefaultInstance()).getLeader() != 0
                    && connection.call(Requests.everything()) instanceof Response.Given;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    @Override
    void close();
}
