package io.lockstep.node.boot.logging;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import io.lockstep.node.base.LogTextEscaper;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes each event on one line, followed by the lines of its stack trace. Line breaks in names and messages are
 * escaped.
 */
final class LogLayout extends PatternLayout {
    /** @param member the member name to print on each line */
    LogLayout(String member) {
        String name = LogTextEscaper.of(member);
        getInstanceConverterMap().put("member", () -> new ClassicConverter() {
            @Override
            public String convert(ILoggingEvent event) {
                return name;
            }
        });
        getInstanceConverterMap().put("text", Message::new);
        getInstanceConverterMap().put("trace", Trace::new);
        setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %member %logger{0}: %text%n%trace");
    }

    private static final class Message extends MessageConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return LogTextEscaper.of(String.valueOf(super.convert(event)));
        }
    }

    private static final class Trace extends ThrowableProxyConverter {
        @Override
        protected String throwableProxyToString(IThrowableProxy thrown) {
            return super.throwableProxyToString(new Harmless(thrown));
        }
    }

    /** An exception whose messages have no line breaks. */
    private record Harmless(IThrowableProxy thrown) implements IThrowableProxy {
        private static @Nullable String harmless(@Nullable String message) {
            return message == null ? null : LogTextEscaper.of(message);
        }

        @Override
        public @Nullable String getMessage() {
            return harmless(thrown.getMessage());
        }

        @Override
        public @Nullable String getOverridingMessage() {
            return harmless(thrown.getOverridingMessage());
        }

        @Override
        public String getClassName() {
            return thrown.getClassName();
        }

        @Override
        public StackTraceElementProxy[] getStackTraceElementProxyArray() {
            return thrown.getStackTraceElementProxyArray();
        }

        @Override
        public int getCommonFrames() {
            return thrown.getCommonFrames();
        }

        @Override
        public @Nullable IThrowableProxy getCause() {
            return thrown.getCause() == null ? null : new Harmless(thrown.getCause());
        }

        @Override
        public IThrowableProxy[] getSuppressed() {
            return Arrays.stream(thrown.getSuppressed()).map(Harmless::new).toArray(IThrowableProxy[]::new);
        }

        @Override
        public boolean isCyclic() {
            return thrown.isCyclic();
        }
    }
}
