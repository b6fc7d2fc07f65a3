package io.lockstep.bench;

import io.lockstep.bench.compare.DeployedSystem;
import io.lockstep.bench.compare.MutualTls;
import io.lockstep.bench.compare.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The options that run the systems of a comparison as production does. */
final class DeploymentOptions {
    private static final int MIN_MILLICORES = 100;
    private static final int MAX_MILLICORES = 64_000;

    @Option(names = "--tls", description = "Use mutual TLS on both ports, with keys of P-256.")
    boolean tls;

    @Option(
            names = "--millicores",
            paramLabel = "N",
            showDefaultValue = Visibility.NEVER,
            description =
                    "Limit the CPU time of each member, as a container does; 500 is half a core. Needs Linux and gcc.")
    @Nullable
    Integer millicores;

    /** Returns the systems as the options want them. The command owns their certificates, which are below {@code folder}. */
    List<SystemUnderTest> apply(List<SystemUnderTest> systems, Path folder, MeasurementCommand command)
            throws IOException {
        if (!tls && millicores == null) {
            return systems;
        }
        int limit = millicores == null ? 0 : millicores;
        if (millicores != null) {
            command.within("--millicores", limit, MIN_MILLICORES, MAX_MILLICORES);
        }
        for (SystemUnderTest system : systems) {
            if (!system.hasFollowers()) {
                throw command.usage(
                        "--tls and --millicores can't measure " + system.label() + ": choose lockstep or etcd");
            }
        }
        MutualTls certificates = tls ? command.own(new MutualTls(folder)) : null;
        return systems.stream()
                .<SystemUnderTest>map(system -> new DeployedSystem(system, certificates, limit))
                .toList();
    }
}
