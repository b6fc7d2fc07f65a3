package io.lockstep.bench.load;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The kind of calls that a load consists of. */
public enum Mix {
    /** Puts of random values. */
    PUT(false),
    /** Linearizable reads of one key. */
    GET(true),
    /** Stale reads of one key. */
    STALE_GET(true),
    /** Puts that succeed only if the key has not changed since the load last saw it. */
    TXN_CAS(true),
    /** Linearizable reads of 100 neighbouring keys. */
    RANGE_100(true),
    /** Stale reads of 100 neighbouring keys. */
    STALE_RANGE_100(true),
    /** Half puts, half linearizable reads of one key. */
    MIXED(true);

    private final boolean reads;

    Mix(boolean reads) {
        this.reads = reads;
    }

    /** Whether the load reads keys, which must then be written first. */
    public boolean reads() {
        return reads;
    }

    /** The name on command lines and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @throws IllegalArgumentException if no mix has this label; the message lists the labels */
    public static Mix ofLabel(String label) {
        return Arrays.stream(values())
                .filter(mix -> mix.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown load " + label + ": choose from " + labels()));
    }

    /** All labels, for messages. */
    public static String labels() {
        return Arrays.stream(values()).map(Mix::label).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return label();
    }
}
