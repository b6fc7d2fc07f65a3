package io.lockstep.harness.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A real etcd, as a control: the tests must pass with it, and fail when it is misconfigured on purpose. */
public record EtcdServer(Path binary, List<String> extraFlags) implements ServerKind {

    /** etcd always keeps 5,000 log entries from before its last snapshot. */
    private static final Snapshots SNAPSHOTS =
            new Snapshots(List.of("--snapshot-count=200"), 5_400, "etcd_network_snapshot_receive_success");

    public EtcdServer {
        extraFlags = List.copyOf(extraFlags);
    }

    /** Finds the binary through the environment variable ETCD_BIN, or else on the PATH. */
    public static Optional<Path> find() {
        Stream<Path> named = Optional.ofNullable(System.getenv("ETCD_BIN")).map(Path::of).stream();
        Stream<Path> onPath = Arrays.stream(
                        Optional.ofNullable(System.getenv("PATH")).orElse("").split(":"))
                .filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder, "etcd"));
        return Stream.concat(named, onPath).filter(Files::isExecutable).findFirst();
    }

    @Override
    public EtcdServer with(List<String> flags) {
        return new EtcdServer(binary, ServerKind.merged(extraFlags, flags));
    }

    /** Returns false, because etcd starts a watch before it records that the client wants previous values. */
    @Override
    public boolean sendsPrevKvFromStart() {
        return false;
    }

    @Override
    public Snapshots snapshots() {
        return SNAPSHOTS;
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Optional<Path> file() {
        return Optional.of(binary);
    }

    @Override
    public List<String> program() {
        return List.of(binary.toString());
    }
}
