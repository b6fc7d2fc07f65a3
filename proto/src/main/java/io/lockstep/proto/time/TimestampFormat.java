package io.lockstep.proto.time;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats timestamps for people: in this machine's time zone, and as one word that every command accepts as input. */
public final class TimestampFormat {
    private static final DateTimeFormatter FORM =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

    private TimestampFormat() {}

    public static String of(long millis) {
        return FORM.format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
    }
}
