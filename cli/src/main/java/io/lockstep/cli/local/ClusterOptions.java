package io.lockstep.cli.local;

import io.lockstep.cli.command.ClusterFile;
import io.lockstep.cli.command.Connection;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.usage.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which local cluster is meant. */
final class ClusterOptions {
    @Option(names = "--dir", paramLabel = "FOLDER", description = "Where the cluster lives. Default: .lockstep")
    @Nullable
    String directory;

    @Option(
            names = "--site",
            paramLabel = "NAME",
            description = "Which of the clusters on this machine. Default: a, the first one.")
    @Nullable
    String site;

    /** Where the first site lives. */
    Path directory(Console console) {
        return console.resolve(directory == null ? ClusterFile.FOLDER : Bytes.text(directory));
    }

    /** As it was named, here or for the whole shell. */
    Optional<LocalSite> named(Console console) {
        return Optional.ofNullable(site)
                .or(() -> console.shared().map(shared -> shared.options().site))
                .map(name -> first(console)
                        .withName(LocalSite.named(directory(console), Bytes.text(name))
                                .name()));
    }

    LocalSite site(Console console) {
        return named(console).orElseGet(() -> first(console));
    }

    LocalSite first(Console console) {
        return new LocalSite(directory(console), LocalSite.FIRST, directory == null ? "" : Bytes.text(directory));
    }

    /** Those that have a cluster. */
    List<LocalSite> all(Console console) throws IOException {
        return LocalSite.all(directory(console)).stream()
                .map(site -> first(console).withName(site.name()))
                .toList();
    }

    /** Asks the nodes as the user whom the environment names, if any. */
    static Readiness readiness(LocalCluster cluster, Console console) {
        return new Readiness(
                cluster,
                client -> new Connection()
                        .who(console)
                        .filter(who -> who.given().isPresent())
                        .map(who -> client.credentials(who.name(), who.given().orElseThrow()))
                        .orElse(client));
    }
}
