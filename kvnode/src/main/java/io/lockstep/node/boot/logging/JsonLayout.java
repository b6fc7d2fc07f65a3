package io.lockstep.node.boot.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import com.google.gson.JsonObject;
import io.lockstep.node.base.LogTextEscaper;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Arrays;
import java.util.Locale;

/** Writes each event as a JSON object on a line, with the field names of etcd's log. A stack trace is one field. */
final class JsonLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter UTC_MILLIS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    @Override
    public String doLayout(ILoggingEvent event) {
        JsonObject line = new JsonObject();
        line.addProperty("level", event.getLevel().toString().toLowerCase(Locale.ROOT));
        line.addProperty("ts", UTC_MILLIS.format(event.getInstant()));
        String logger = event.getLoggerName();
        line.addProperty("logger", logger.substring(logger.lastIndexOf('.') + 1));
        line.addProperty("caller", caller(event));
        line.addProperty("msg", String.valueOf(event.getFormattedMessage()));
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null) {
            line.addProperty("stacktrace", ThrowableProxyUtil.asString(thrown));
        }
        // JSON leaves some terminal control characters unescaped. Escaping them does not change the JSON value.
        return LogTextEscaper.of(line.toString()) + "\n";
    }

    /** Formats the place in the code as etcd does, with the last part of its package: wiring/Node.java:42. */
    private static String caller(ILoggingEvent event) {
        StackTraceElement[] stack = event.getCallerData();
        return Arrays.stream(stack == null ? new StackTraceElement[0] : stack)
                // If a logger is called through a method reference, the first frames are the JDK's.
                .filter(frame -> !frame.getClassName().startsWith("java."))
                .findFirst()
                .map(JsonLayout::place)
                .orElse("undefined");
    }

    private static String place(StackTraceElement frame) {
        String[] names = frame.getClassName().split("\\.", -1);
        String folder = names.length > 1 ? names[names.length - 2] + "/" : "";
        return folder + frame.getFileName() + ":" + frame.getLineNumber();
    }
}
