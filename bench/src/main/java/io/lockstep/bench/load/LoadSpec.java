package io.lockstep.bench.load;

import com.google.protobuf.ByteString;
import io.netty.handler.ssl.SslContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The description of a load. A load ends after a fixed time, and has at most {@code clients} calls in flight (closed
 * loop) or {@link OpenLoop#MAX_OUTSTANDING} (open loop).
 *
 * @param clients the number of calls in flight; ignored in an open loop
 * @param ratePerSecond the calls to start each second (open loop), or 0 for a closed loop
 * @param warmupSeconds the unmeasured time before the measurement
 */
public record LoadSpec(
        WorkloadMix mix, int clients, int ratePerSecond, int warmupSeconds, int seconds, KeySpec keys, long seed) {
    /** Values above these limits are most likely typing mistakes. */
    public static final int MAX_CLIENTS = 10_000;

    public static final int MAX_PORT = 65_535;
    public static final int MAX_SECONDS = 3_600;
    public static final int MAX_RATE_PER_SECOND = 1_000_000;

    public LoadSpec {
        within("clients", clients, 1, MAX_CLIENTS);
        clients = Math.min(clients, mix.maxClients());
        within("rate", ratePerSecond, 0, MAX_RATE_PER_SECOND);
        within("warm-up seconds", warmupSeconds, 0, MAX_SECONDS);
        within("seconds", seconds, 1, MAX_SECONDS);
    }

    /** Returns this load with another duration, and without a warm-up. */
    public LoadSpec lasting(int wholeSeconds) {
        return new LoadSpec(mix, clients, ratePerSecond, 0, wholeSeconds, keys, seed);
    }

    /** Returns this load as a closed loop with at least this many clients. */
    public LoadSpec withAtLeast(int wantedClients) {
        return new LoadSpec(mix, Math.max(clients, wantedClients), 0, warmupSeconds, seconds, keys, seed);
    }

    /** Returns this load on keys with another prefix. */
    public LoadSpec below(String prefix) {
        KeySpec moved = new KeySpec(keys.count(), keys.zipf(), keys.valueBytes(), prefix, keys.compressible());
        return new LoadSpec(mix, clients, ratePerSecond, warmupSeconds, seconds, moved, seed);
    }

    /** Returns this load with other random keys and values. */
    public LoadSpec reseeded() {
        return reseeded(1);
    }

    /** Returns this load with its seed shifted by {@code distance}, which gives other random keys and values. */
    public LoadSpec reseeded(long distance) {
        return new LoadSpec(mix, clients, ratePerSecond, warmupSeconds, seconds, keys, seed + distance);
    }

    /** Returns the maximum number of calls in flight. */
    public int mostOutstanding() {
        return ratePerSecond > 0 ? OpenLoop.MAX_OUTSTANDING : clients;
    }

    /** Describes the intensity of a load in words: its number of clients, or its rate. */
    public static String pace(int clients, int ratePerSecond) {
        if (ratePerSecond > 0) {
            return ratePerSecond + " calls a second";
        }
        return clients == 1 ? "one client" : clients + " clients";
    }

    /** The number of keys, their distribution, the size of their values, their prefix (ASCII), and whether the values compress. */
    public record KeySpec(int count, boolean zipf, int valueBytes, String prefix, boolean compressible) {
        public static final int MAX_COUNT = 10_000_000;
        public static final int MAX_VALUE_BYTES = 1 << 20;

        private static final String PREFIX = "bench/";
        private static final int KEY_DIGITS = 8;

        public KeySpec {
            within("keys", count, 1, MAX_COUNT);
            within("value size", valueBytes, 0, MAX_VALUE_BYTES);
        }

        /** Uses values that don't compress. */
        public KeySpec(int count, boolean zipf, int valueBytes, String prefix) {
            this(count, zipf, valueBytes, prefix, false);
        }

        /** Uses the default prefix. */
        public KeySpec(int count, boolean zipf, int valueBytes) {
            this(count, zipf, valueBytes, PREFIX);
        }

        public KeySpec withCompressibleValues(boolean wanted) {
            return new KeySpec(count, zipf, valueBytes, prefix, wanted);
        }

        /** Returns the key with this number and the default prefix. */
        public static ByteString key(int number) {
            return key(PREFIX, number);
        }

        /** All keys with one prefix have the same length, so they sort by number. */
        static ByteString key(String prefix, int number) {
            byte[] key = (prefix + "0".repeat(KEY_DIGITS)).getBytes(StandardCharsets.US_ASCII);
            int rest = number;
            for (int i = key.length - 1; rest > 0; i--) {
                key[i] = (byte) ('0' + rest % 10);
                rest /= 10;
            }
            return ByteString.copyFrom(key);
        }
    }

    /**
     * The endpoints of a load ({@code host:port}, optionally with a scheme) and the total number of connections.
     *
     * @param tls null for plain text
     */
    public record Target(
            List<String> endpoints,
            int connections,
            @Nullable SslContext tls) {
        public static final int MAX_CONNECTIONS = 1_000;

        public Target {
            String scheme = tls == null ? "http://" : "https://";
            endpoints = endpoints.stream()
                    .map(endpoint -> endpoint.startsWith(scheme) ? endpoint.substring(scheme.length()) : endpoint)
                    .toList();
            if (endpoints.isEmpty()) {
                throw new IllegalArgumentException("at least one endpoint is needed");
            }
            for (String endpoint : endpoints) {
                if (endpoint.matches("https?://.*")) {
                    throw new IllegalArgumentException("endpoint " + endpoint + " must begin with " + scheme
                            + (tls == null ? ", since this measurement has no TLS" : ", since TLS is in use"));
                }
                if (!endpoint.matches("[^:/]+:\\d{1,5}")) {
                    throw new IllegalArgumentException("endpoint " + endpoint + " is not host:port");
                }
                within("the port of " + endpoint, Long.parseLong(endpoint.split(":", 2)[1]), 1, MAX_PORT);
            }
            within("connections", connections, 1, MAX_CONNECTIONS);
        }

        /** Uses plain text. */
        public Target(List<String> endpoints, int connections) {
            this(endpoints, connections, null);
        }

        /** Uses one connection for each client, but at least one and at most four for each endpoint. */
        public static Target of(List<String> endpoints, int clients) {
            return new Target(endpoints, connectionsFor(endpoints, clients));
        }

        public static int connectionsFor(List<String> endpoints, int clients) {
            return Math.max(endpoints.size(), Math.min(clients, 4 * endpoints.size()));
        }
    }

    /** Returns the value, or throws an {@link IllegalArgumentException} that names the allowed range. */
    public static long within(String what, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(what + " is " + value + "; allowed are " + least + " to " + most);
        }
        return value;
    }
}
