package io.lockstep.node.rpc.http;

import java.util.List;

/** The HTTP paths that one listen address serves. Other paths get a 404 there. */
public enum ExposedHttpPaths {
    ALL,
    /** Metrics and health checks: nothing that reads or changes keys or settings. */
    PROBES,
    NONE;

    private static final List<String> OF_PROBES = List.of("/metrics", "/health", "/livez", "/readyz", "/site");

    boolean has(String path) {
        return switch (this) {
            case ALL -> true;
            case PROBES -> OF_PROBES.stream().anyMatch(page -> path.equals(page) || path.startsWith(page + "/"));
            case NONE -> false;
        };
    }
}
