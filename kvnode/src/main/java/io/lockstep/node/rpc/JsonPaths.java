package io.lockstep.node.rpc;

import java.util.List;

/** The paths at which the JSON gateway serves a method, relative to {@code /v3/}. They are the same as in etcd. */
public record JsonPaths(List<String> paths) {
    /** Marks a method that is served only over gRPC. */
    public static final JsonPaths NO_JSON = new JsonPaths(List.of());

    public static JsonPaths json(String... paths) {
        return new JsonPaths(List.of(paths));
    }
}
