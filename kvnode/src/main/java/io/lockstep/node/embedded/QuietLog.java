package io.lockstep.node.embedded;

import java.util.logging.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what is normal for a cluster under test out of the JVM's log. The filters stay after the cluster has closed,
 * because timers that JRaft shares in a JVM may still report on it.
 */
final class QuietLog {
    /** gRPC uses the JDK's logging, which forgets a logger and its filter unless somebody holds it. */
    private static final Logger GRPC_SERVER = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    private QuietLog() {}

    /** May be called again and again, which is needed: Spring Boot removes Logback's filters when it starts. */
    static synchronized void install() {
        if (GRPC_SERVER.getFilter() == null) {
            // This warning only means that the other side has disconnected.
            GRPC_SERVER.setFilter(line -> !"Stream Error".equals(line.getMessage()));
        }
        // Logback is optional, so its classes must not be loaded unless it is in use.
        if (LoggerFactory.getILoggerFactory().getClass().getName().equals("ch.qos.logback.classic.LoggerContext")) {
            RoutineLines.addTo(LoggerFactory.getILoggerFactory());
        }
    }
}
