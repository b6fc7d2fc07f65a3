package io.lockstep.node.embedded;

import io.netty.handler.ssl.SslClosedEngineException;
import java.util.logging.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the routine log lines of a test cluster out of the JVM's log. The filters stay after the cluster has closed,
 * because JRaft's JVM-wide timers may still log about the cluster.
 */
final class LogFilterInstaller {
    /** Held strongly, because {@code java.util.logging} discards an unreferenced logger together with its filter. */
    private static final Logger GRPC_SERVER = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    private static final Logger GRPC_CONNECTIONS = Logger.getLogger("io.grpc.netty.NettyServerTransport.connections");

    private LogFilterInstaller() {}

    /**
     * Installs the filters if they are missing. Call it often: Spring Boot removes Logback's filters when it starts.
     */
    static synchronized void install() {
        if (GRPC_SERVER.getFilter() == null) {
            // This warning only means that the other side has disconnected.
            GRPC_SERVER.setFilter(line -> !"Stream Error".equals(line.getMessage()));
        }
        if (GRPC_CONNECTIONS.getFilter() == null) {
            // A node that is killed can't write the last frames of its TLS connections.
            GRPC_CONNECTIONS.setFilter(line -> !(line.getThrown() instanceof SslClosedEngineException));
        }
        // Logback is optional, so its classes must not be loaded unless it is in use.
        if (LoggerFactory.getILoggerFactory().getClass().getName().equals("ch.qos.logback.classic.LoggerContext")) {
            RoutineLogFilter.addTo(LoggerFactory.getILoggerFactory());
        }
    }
}
