package io.lockstep.node.rpc.http.json;

import io.grpc.Status;
import io.lockstep.node.rpc.ErrorMapping;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The header {@code Grpc-Timeout}: how long a client waits at most, such as {@code 5S} or {@code 300m}. */
public final class GrpcTimeout {
    public static final long NONE = Long.MAX_VALUE;

    private static final Pattern FORM = Pattern.compile("(\\d{1,18})([HMSmun])");

    private GrpcTimeout() {}

    /** {@link #NONE} without the header, or if it can't be read. */
    public static long nanos(HttpHeaders headers) {
        return nanos(text(headers));
    }

    /** {@link #NONE} if the header's value can't be read. */
    public static long nanos(CharSequence value) {
        Matcher form = FORM.matcher(value);
        if (!form.matches()) {
            return NONE;
        }
        TimeUnit unit = switch (form.group(2)) {
            case "H" -> TimeUnit.HOURS;
            case "M" -> TimeUnit.MINUTES;
            case "S" -> TimeUnit.SECONDS;
            case "m" -> TimeUnit.MILLISECONDS;
            case "u" -> TimeUnit.MICROSECONDS;
            default -> TimeUnit.NANOSECONDS;
        };
        return unit.toNanos(Long.parseLong(form.group(1)));
    }

    /** @throws GatewayJson.Unreadable with etcd's text */
    static void check(HttpHeaders headers) {
        String text = text(headers);
        if (!text.isEmpty() && !FORM.matcher(text).matches()) {
            throw new GatewayJson.Unreadable(ErrorMapping.unreadable("invalid grpc-timeout: " + text));
        }
    }

    private static String text(HttpHeaders headers) {
        return headers.get("grpc-timeout", "");
    }

    /** What the client hears of a call that failed: of its own time limit, where that was what ended it. */
    public static Status status(Status failure, boolean isOver) {
        return isOver && failure.getCode() == Status.Code.UNAVAILABLE ? ErrorMapping.deadlineExceeded() : failure;
    }
}
