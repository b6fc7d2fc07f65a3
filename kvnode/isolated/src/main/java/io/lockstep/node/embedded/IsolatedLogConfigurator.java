package io.lockstep.node.embedded;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.lang.reflect.Field;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Sends the log of isolated nodes to standard error. Their Logback finds this class as a service, and so never reads
 * the file that {@code -Dlogback.configurationFile} names for the application. Unlike a node's process, it leaves
 * {@code java.util.logging} alone, which belongs to the application.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_TOP_PRIORITY)
public final class IsolatedLogConfigurator extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext context) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%d{HH:mm:ss.SSS} %-5level lockstep [%thread] %logger{0}: %msg%n");
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setTarget("System.err");
        console.setEncoder(encoder);
        console.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(console);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /**
     * Binds the server's SLF4J to Logback if {@code -Dslf4j.provider} names the application's provider. SLF4J has no
     * setting for that, but nobody else uses this copy of it. Call it before the first logger is created.
     */
    static void ignoreChosenProvider() throws ReflectiveOperationException {
        if (System.getProperty(LoggerFactory.PROVIDER_PROPERTY_KEY) != null) {
            LogbackServiceProvider logback = new LogbackServiceProvider();
            logback.initialize();
            fieldOfSlf4j("PROVIDER").set(null, logback);
            fieldOfSlf4j("INITIALIZATION_STATE")
                    .set(null, fieldOfSlf4j("SUCCESSFUL_INITIALIZATION").get(null));
        }
    }

    private static Field fieldOfSlf4j(String name) throws NoSuchFieldException {
        Field field = LoggerFactory.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /**
     * Sets the level of all isolated nodes in this JVM. Without one, {@link RoutineLogFilter} keeps only real problems.
     * Logback has nothing above ERROR, so etcd's levels "panic" and "fatal" map to it.
     */
    static void setLevel(Optional<String> name) {
        ((Logger) LoggerFactory.getLogger("io.lockstep"))
                .setLevel(name.map(known -> Level.toLevel(known, Level.ERROR)).orElse(null));
    }
}
