package io.lockstep.node.embedded;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Marker;

/**
 * Drops the lines that nodes and their libraries log when all is well, or when a test stops a member on purpose. It
 * keeps Lockstep's own warnings and errors, and JRaft's errors except those about an unreachable peer.
 *
 * <p>A logger is not filtered if the application has set a level for it, or for an ancestor other than the root logger.
 */
final class RoutineLogFilter extends TurboFilter {
    private static final String JRAFT = "com.alipay.sofa.jraft.";
    private static final List<String> OTHERS = List.of("io.lockstep.node.", "io.grpc.", "io.netty.");

    /**
     * Prefixes of harmless warnings and errors. JRaft logs most of them several times a second while a peer is down.
     */
    private static final List<String> HARMLESS = List.of(
            "Fail to connect ",
            "Fail to init sending channel to ",
            "Fail to start replicator to ",
            "Fail to add a replicator",
            "Fail to add a learner replicator",
            "Fail to check replicator connection to ",
            "Fail to check install snapshot connection to ",
            "Fail to run ConfigurationChangeDone", // a leader was stopped right after its election
            "Failed to find a usable hardware address from the network interfaces");

    static void addTo(ILoggerFactory logback) {
        LoggerContext context = (LoggerContext) logback;
        if (context.getTurboFilterList().stream().noneMatch(RoutineLogFilter.class::isInstance)) {
            RoutineLogFilter filter = new RoutineLogFilter();
            filter.start();
            context.addTurboFilter(filter);
        }
    }

    /** @param format null if the caller only asks whether the level is enabled */
    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        return isRoutine(logger.getName(), level, format) && !hasOwnLevel(logger)
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }

    private static boolean isRoutine(String logger, Level level, @Nullable String format) {
        boolean jraft = logger.startsWith(JRAFT);
        if (!jraft && OTHERS.stream().noneMatch(logger::startsWith)) {
            return false;
        }
        // JRaft warns about ordinary Raft events, such as a vote that arrives after the election is won.
        return !level.isGreaterOrEqual(jraft ? Level.ERROR : Level.WARN)
                || (format != null && HARMLESS.stream().anyMatch(format::startsWith));
    }

    private static boolean hasOwnLevel(Logger logger) {
        String name = logger.getName();
        for (int end = name.length(); end > 0; end = name.lastIndexOf('.', end - 1)) {
            Logger ancestor = logger.getLoggerContext().exists(name.substring(0, end));
            if (ancestor != null && ancestor.getLevel() != null) {
                return true;
            }
        }
        return false;
    }
}
