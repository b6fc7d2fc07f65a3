package io.lockstep.bench.compare;

import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LeanConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.client.ClientTls;
import io.lockstep.harness.process.CpuLimitInjector;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.proto.failure.ExceptionMessages;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A system with etcd's flags, as production runs it: with mutual TLS, under a CPU limit, or both.
 *
 * @param millicores the CPU limit of each member; 0 for none
 */
public record DeployedSystem(
        SystemUnderTest system, @Nullable MutualTls tls, int millicores) implements SystemUnderTest {
    @Override
    public String label() {
        return system.label();
    }

    @Override
    public boolean hasJitCompiler() {
        return system.hasJitCompiler();
    }

    @Override
    public List<String> command(ServerKind.Launch launch) {
        List<String> command = millicores == 0
                ? system.command(launch)
                : Stream.concat(
                                limit(launch.dataFolder()).stream(),
                                system.withCompilerFor(millicores).command(launch).stream())
                        .toList();
        return tls == null ? command : tls.secure(command);
    }

    private List<String> limit(Path dataFolder) {
        try {
            Path folder = Files.createDirectories(Path.of(dataFolder + "-limit"));
            CpuLimitInjector limit = CpuLimitInjector.install(folder, 1).get(0);
            limit.limit(millicores);
            return limit.commandPrefix();
        } catch (IOException e) {
            throw new LoadFailedException("a CPU limit needs Linux and gcc: " + ExceptionMessages.of(e));
        }
    }

    private @Nullable SslContext client() {
        return tls == null ? null : tls.client();
    }

    @Override
    public GrpcConnections connect(LoadSpec.Target target) {
        return new GrpcConnections(new LoadSpec.Target(target.endpoints(), target.connections(), client()));
    }

    @Override
    public LeanConnections connectLean(List<String> endpoints) {
        return new LeanConnections(endpoints, client());
    }

    @Override
    public Optional<ClientTls> clientTls() {
        return Optional.ofNullable(tls).map(MutualTls::clientFiles);
    }
}
