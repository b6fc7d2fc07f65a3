package io.lockstep.node.base.tls;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** What a class logs while this is open. */
public final class LogLines implements AutoCloseable {
    private final Logger logger;
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final List<String> all = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            all.add(event.getFormattedMessage());
            if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    public LogLines(Class<?> of) {
        this(of.getName());
    }

    public LogLines(String of) {
        logger = (Logger) LoggerFactory.getLogger(of);
        appender.start();
        logger.addAppender(appender);
    }

    /** Returns how many events the lines with this prefix stand for, including their counts of repetitions. */
    public long events(String prefix) {
        return all.stream()
                .filter(line -> line.startsWith(prefix))
                .map(Pattern.compile("\\((\\d+) more in the last minute\\)$")::matcher)
                .mapToLong(count -> count.find() ? Long.parseLong(count.group(1)) : 1)
                .sum();
    }

    public List<String> all() {
        return all;
    }

    public List<String> warnings() {
        return warnings;
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
    }
}
