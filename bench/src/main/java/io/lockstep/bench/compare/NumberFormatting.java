package io.lockstep.bench.compare;

import java.util.Locale;

/** Formats numbers in the same way in every locale, because scripts read them. */
public final class NumberFormatting {
    private NumberFormatting() {}

    public static String figure(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
