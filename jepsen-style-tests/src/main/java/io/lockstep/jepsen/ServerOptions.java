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

/** The flags of each command that runs servers: which ones, and where the results go. */
final class ServerOptions {
    @Option(names = "--server", paramLabel = "KIND", description = "lockstep or etcd (default: lockstep).")
    String server = "lockstep";

    @Option(
            names = "--server-path",
            paramLabel = "FILE",
            description =
                    "The launcher of Lockstep, or the binary of etcd (default: our class path; ETCD_BIN or PATH).")
    @Nullable
    Path serverPath;

    @Option(names = "--server-flag", paramLabel = "FLAG", description = "One more flag for each server, repeatable.")
    List<String> serverFlags = new ArrayList<>();

    @Option(
            names = "--results",
            paramLabel = "DIR",
            description = "Where histories and logs go (default: target/jepsen).")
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
                        "no etcd found: name it by --server-path or ETCD_BIN, or put it on the PATH"));
    }

    private ServerKind lockstep() {
        if (serverPath != null) {
            return LockstepServer.byLauncher(serverPath, serverFlags);
        }
        if (!LockstepServer.isPresent()) {
            throw new IllegalArgumentException(
                    "the server is not on our class path: name its launcher by --server-path");
        }
        return LockstepServer.onClassPath(serverFlags);
    }
}
