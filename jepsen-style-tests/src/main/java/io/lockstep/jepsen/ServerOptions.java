package io.lockstep.jepsen;

import io.lockstep.harness.server.EtcdServer;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.ServerKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that all commands with servers share: which server to run, and where to put the results. */
final class ServerOptions {
    @Option(
            names = "--server",
            paramLabel = "KIND",
            description = "The server to test: lockstep or etcd (default: lockstep).")
    String server = "lockstep";

    @Option(
            names = "--server-path",
            paramLabel = "FILE",
            description = "Lockstep's launcher, or etcd's binary (default: $ETCD_BIN or PATH). By default, Lockstep's"
                    + " nodes bypass the launcher, and run with a small heap and only Java's quick compiler.")
    @Nullable
    Path serverPath;

    @Option(
            names = "--server-flag",
            paramLabel = "FLAG",
            description = "An extra flag to pass to every server. Can be repeated.")
    List<String> serverFlags = new ArrayList<>();

    @Option(
            names = "--results",
            paramLabel = "DIR",
            description = "The folder for reports, histories and logs (default: ${DEFAULT-VALUE}).")
    Path results = Path.of("target", "jepsen");

    ServerKind kind() {
        return switch (server) {
            case "etcd" -> new EtcdServer(etcdBinary(), serverFlags);
            case "lockstep" -> lockstep();
            default -> throw new IllegalArgumentException("--server must be lockstep or etcd, not " + server);
        };
    }

    private Path etcdBinary() {
        return Optional.ofNullable(serverPath)
                .or(EtcdServer::find)
                .orElseThrow(() -> new IllegalArgumentException(
                        "no etcd found: give its path with --server-path or ETCD_BIN, or put it on the PATH"));
    }

    private ServerKind lockstep() {
        if (serverPath != null) {
            return LockstepServer.byLauncher(serverPath, serverFlags);
        }
        if (!LockstepServer.isPresent()) {
            throw new IllegalArgumentException(
                    "the server is not on the class path: give its launcher with --server-path");
        }
        return LockstepServer.onClassPath(serverFlags);
    }
}
