package io.lockstep.proto.text;

import java.util.Locale;

/** Sizes for people, as etcd's tools print them. */
public final class ByteSize {
    private static final String[] SIZES = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};

    private ByteSize() {}

    /** Formats a size like 20 kB or 1.2 MB: in powers of 1000, with one decimal for numbers below ten. */
    public static String of(long bytes) {
        if (bytes < 10) {
            return bytes + " B";
        }
        int unit = 0;
        double value = bytes;
        while (value >= 1000 && unit < SIZES.length - 1) {
            value /= 1000;
            unit++;
        }
        double rounded = Math.floor(value * 10 + 0.5) / 10;
        // Go's %.0f rounds a half to the even number, and Java's rounds it up.
        return rounded < 10
                ? String.format(Locale.ROOT, "%.1f %s", rounded, SIZES[unit])
                : (long) Math.rint(rounded) + " " + SIZES[unit];
    }
}
