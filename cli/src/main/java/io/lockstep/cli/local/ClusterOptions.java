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

/** The options that select a local cluster. */
final class ClusterOptions {
    @Option(names = "--dir", paramLabel = "FOLDER", description = "The folder of the local cluster. Default: .lockstep")
    @Nullable
    String directory;

    @Option(
            names = "--site",
            paramLabel = "NAME",
            description = "The name of the local site to act on. Default: a, the first site.")
    @Nullable
    String site;

    /** Returns the folder of the first site. */
    Path directory(Console console) {
        return console.resolve(directory == null ? ClusterFile.FOLDER : Bytes.text(directory));
    }

    /** Returns the site that {@code --site} names, on this command or on the enclosing shell. */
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

    /** Returns all sites that exist in the folder. */
    List<LocalSite> all(Console console) throws IOException {
        return LocalSite.all(directory(console)).stream()
                .map(site -> first(console).withName(site.name()))
                .toList();
    }

    /** Returns a readiness check that logs in as the user from the environment, if there is one. */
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
