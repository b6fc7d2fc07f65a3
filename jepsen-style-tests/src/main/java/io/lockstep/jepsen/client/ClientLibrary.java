package io.lockstep.jepsen.client;

import java.util.Arrays;
import java.util.Locale;

/** The library through which clients reach their node. The session workload chooses its own libraries. */
public enum ClientLibrary {
    /** Plain gRPC stubs, with no client logic between the test and the server. */
    STUBS {
        @Override
        public ClientAdapter connect(String host, int port) {
            return new NodeClient(host, port);
        }
    },
    /** Lockstep's Java client. */
    KVCLIENT {
        @Override
        public ClientAdapter connect(String host, int port) {
            return new KvClientAdapter(host, port);
        }
    },
    /** etcd's Java client. */
    JETCD {
        @Override
        public ClientAdapter connect(String host, int port) {
            return new JetcdAdapter(host, port);
        }

        @Override
        public boolean supportsExtensions() {
            return false;
        }
    };

    /** Returns a new connection, which the caller closes. */
    public abstract ClientAdapter connect(String host, int port);

    /** Returns whether this library supports Lockstep's extensions to etcd's API, such as bounded staleness. */
    public boolean supportsExtensions() {
        return true;
    }

    /** @throws IllegalArgumentException if the name is unknown; the message lists the valid names */
    public static ClientLibrary parse(String label) {
        return Arrays.stream(values())
                .filter(library -> library.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no client " + label + ": choose from "
                        + Arrays.stream(values()).map(ClientLibrary::label).toList()));
    }

    /** Returns the name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
