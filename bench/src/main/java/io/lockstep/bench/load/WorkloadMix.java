package io.lockstep.bench.load;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The kind of calls that a load consists of. */
public enum WorkloadMix {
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
    MIXED(true),
    /** Transactions of 100 puts of neighbouring keys. */
    TXN_100(false),
    /** Transactions of 100 puts, one in each hundredth of the keys. */
    TXN_SPREAD(false),
    /** Puts of 4 KiB, the size of a Kubernetes object. */
    PUT_4K(false),
    /** Puts of 100 KiB, on a tenth of the keys. */
    PUT_100K(false),
    /** Linearizable reads of 500 neighbouring values of 4 KiB. */
    LIST_500(true),
    /** New connections, each with a full handshake and one stale read. */
    CONNECT(false),
    /** Puts of keys that each have a watcher: see {@link WatchedPuts}. */
    WATCHED_PUT(false),
    /** Puts through the Java client. */
    JAVA_PUT(false);

    private final boolean reads;

    WorkloadMix(boolean reads) {
        this.reads = reads;
    }

    /** Whether the load reads keys, which must then be written first. */
    public boolean reads() {
        return reads;
    }

    /** @throws IllegalArgumentException if the load needs a client of its own, which only a comparison opens */
    public WorkloadMix requirePlain() {
        if (this == WATCHED_PUT || this == JAVA_PUT) {
            throw new IllegalArgumentException("the load " + this + " runs only in \"kv bench compare\"");
        }
        return this;
    }

    /** Returns the keys for this load. A load with a fixed value size has its own prefix. */
    public LoadSpec.KeySpec keys(LoadSpec.KeySpec usual) {
        return switch (this) {
            case PUT_4K, LIST_500 -> new LoadSpec.KeySpec(usual.count(), usual.zipf(), 4 << 10, usual.prefix() + "k4/");
            case PUT_100K ->
                new LoadSpec.KeySpec(
                        Math.max(1, usual.count() / 10), usual.zipf(), 100 << 10, usual.prefix() + "k100/");
            case PUT,
                    GET,
                    STALE_GET,
                    TXN_CAS,
                    RANGE_100,
                    STALE_RANGE_100,
                    MIXED,
                    TXN_100,
                    TXN_SPREAD,
                    CONNECT,
                    WATCHED_PUT,
                    JAVA_PUT -> usual;
        };
    }

    /** Returns a large key set for this load. With large values, the set takes 80 to 100 MB. */
    public LoadSpec.KeySpec manyKeys(LoadSpec.KeySpec usual) {
        LoadSpec.KeySpec own = keys(usual);
        int count =
                this == PUT_100K ? 1_000 : this == PUT_4K || this == LIST_500 || this == WATCHED_PUT ? 20_000 : 100_000;
        return new LoadSpec.KeySpec(count, own.zipf(), own.valueBytes(), own.prefix());
    }

    /**
     * Returns the limit of calls in flight. It is low for large calls, where more would only measure a server's limits.
     */
    int maxClients() {
        return this == TXN_100 || this == TXN_SPREAD || this == PUT_100K || this == LIST_500
                ? 12
                : LoadSpec.MAX_CLIENTS;
    }

    /** The name on command lines and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @throws IllegalArgumentException if no mix has this label; the message lists the labels */
    public static WorkloadMix ofLabel(String label) {
        return Arrays.stream(values())
                .filter(mix -> mix.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown load " + label + ": choose from " + labels()));
    }

    /** All labels, for messages. */
    public static String labels() {
        return Arrays.stream(values()).map(WorkloadMix::label).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return label();
    }
}
