package io.lockstep.node.boot.logging;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.util.FileSize;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.Settings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Sends the log to the console, or to rotating files if {@code -Dlockstep.log.file} is set.
 *
 * <p>Logback is configured in code, because parsing a configuration file takes a tenth of the CPU time of a node's
 * startup. If there is such a file, on the class path or named by {@code -Dlogback.configurationFile}, it is used
 * instead.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogConfigurator extends ContextAwareBase implements Configurator {
    private static final String FILE_PROPERTY = "lockstep.log.file";
    public static final String LEVEL_PROPERTY = "lockstep.log.level";
    public static final String FORMAT_PROPERTY = "lockstep.log.format";
    public static final String MEMBER_PROPERTY = "lockstep.member";

    /** The logger for settings that are not in effect as they were given. No level hides its warnings. */
    public static final String SETTINGS_LOGGER = "io.lockstep.node.config.Settings";

    private static final long MAX_FILE_BYTES = 20 * FileSize.MB_COEFFICIENT;
    private static final long MAX_TOTAL_BYTES = 200 * FileSize.MB_COEFFICIENT;
    private static final int MAX_FILE_DAYS = 14;

    /** Libraries that log too much at level INFO. At DEBUG, those for S3 would log credentials and whole objects. */
    private static final List<String> CHATTY =
            List.of("com.alipay.sofa.jraft", "io.netty", "io.grpc", "org.apache.hc", "software.amazon.awssdk");

    /** This logger prints a stack trace for an unknown host name, which the peer link already reports in one line. */
    private static final String CHANNELS = "io.grpc.internal.ManagedChannelImpl";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (hasFile()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        configure(context, System.getProperty(FILE_PROPERTY));
        bringInJavaLogging();
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** @param file the log file, or null to log to the console */
    static void configure(LoggerContext context, @Nullable String file) {
        setLevel(context, System.getProperty(LEVEL_PROPERTY, "info"));
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        Appender<ILoggingEvent> appender =
                new BoundedWaitAppender(file == null ? console(context) : files(context, file), isJson());
        RepeatedLogFilter repeated = new RepeatedLogFilter();
        repeated.setContext(context);
        repeated.start();
        appender.addFilter(repeated);
        appender.start();
        root.addAppender(appender);
    }

    /** Gives a slow log a few seconds to write its last lines. Call it before the process ends. */
    public static void flush() {
        if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root
                && root.getAppender(BoundedWaitAppender.NAME) instanceof BoundedWaitAppender appender) {
            appender.flush();
        }
    }

    /**
     * Changes the log level of this process.
     *
     * @param name the name of the level, in lower or upper case
     * @throws ConfigException if there is no such level
     */
    public static void changeLevel(String name) {
        String level = Settings.LOG_LEVEL.parse(name.toLowerCase(Locale.ROOT));
        LoggerFactory.getLogger(LogConfigurator.class).warn("the log level is {} from now on", level);
        setLevel((LoggerContext) LoggerFactory.getILoggerFactory(), level);
    }

    static void setLevel(LoggerContext context, String name) {
        // Logback has nothing above ERROR, so etcd's levels "panic" and "fatal" map to it.
        Level level = name.equals("panic") || name.equals("fatal") ? Level.ERROR : Level.toLevel(name, Level.INFO);
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(level);
        // Set the level explicitly, because an embedded cluster silences loggers that have no level of their own.
        context.getLogger("io.lockstep").setLevel(level);
        for (String library : CHATTY) {
            context.getLogger(library).setLevel(level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
        }
        context.getLogger(SETTINGS_LOGGER).setLevel(Level.WARN);
        context.getLogger(CHANNELS).setLevel(Level.ERROR);
    }

    /** gRPC uses the JDK's logging, which would write to the console and ignore our file and level. */
    private static void bringInJavaLogging() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    private static boolean hasFile() {
        ClassLoader classes = LogConfigurator.class.getClassLoader();
        return System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
                || classes.getResource(ClassicConstants.TEST_AUTOCONFIG_FILE) != null
                || classes.getResource(ClassicConstants.AUTOCONFIG_FILE) != null;
    }

    private static Appender<ILoggingEvent> console(LoggerContext context) {
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setName("console");
        appender.setTarget("System.err");
        appender.setEncoder(encoder(context));
        appender.start();
        return appender;
    }

    private static Appender<ILoggingEvent> files(LoggerContext context, String file) {
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        SizeAndTimeBasedRollingPolicy<ILoggingEvent> rolling = new SizeAndTimeBasedRollingPolicy<>();
        appender.setContext(context);
        appender.setName("files");
        appender.setFile(file);
        appender.setEncoder(encoder(context));
        appender.setRollingPolicy(rolling);
        rolling.setContext(context);
        rolling.setParent(appender);
        rolling.setFileNamePattern(file + ".%d{yyyy-MM-dd}.%i.gz");
        rolling.setMaxFileSize(new FileSize(MAX_FILE_BYTES));
        rolling.setMaxHistory(MAX_FILE_DAYS);
        rolling.setTotalSizeCap(new FileSize(MAX_TOTAL_BYTES));
        rolling.start();
        appender.start();
        return appender;
    }

    private static boolean isJson() {
        return "json".equals(System.getProperty(FORMAT_PROPERTY));
    }

    private static Encoder<ILoggingEvent> encoder(LoggerContext context) {
        LayoutBase<ILoggingEvent> layout =
                isJson() ? new JsonLayout() : new LogLayout(System.getProperty(MEMBER_PROPERTY, "-"));
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        if (layout instanceof JsonLayout) {
            encoder.setCharset(StandardCharsets.UTF_8);
        }
        encoder.setLayout(layout);
        encoder.start();
        return encoder;
    }
}
