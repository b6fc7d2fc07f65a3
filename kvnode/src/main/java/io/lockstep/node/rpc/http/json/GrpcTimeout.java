package io.lockstep.node.rpc.http.json;

import io.lockstep.node.rpc.ErrorMapping;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the header {@code Grpc-Timeout}, which is the client's timeout, such as {@code 5S} or {@code 300m}. */
public final class GrpcTimeout {
    public static final long NONE = Long.MAX_VALUE;

    private static final Pattern FORM = Pattern.compile("(\\d{1,18})([HMSmun])");

    private GrpcTimeout() {}

    /** Returns the timeout, or {@link #NONE} if the header is missing or malformed. */
    public static long nanos(HttpHeaders headers) {
        return nanos(text(headers));
    }

    /** Returns the timeout, or {@link #NONE} if the value is malformed. */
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

    /** @throws ErrorMapping.Unreadable with etcd's error text, if the header is malformed */
    static void check(HttpHeaders headers) {
        String text = text(headers);
        if (!text.isEmpty() && !FORM.matcher(text).matches()) {
            throw new ErrorMapping.Unreadable("invalid grpc-timeout: " + text);
        }
    }

    private static String text(HttpHeaders headers) {
        return headers.get("grpc-timeout", "");
    }
}
