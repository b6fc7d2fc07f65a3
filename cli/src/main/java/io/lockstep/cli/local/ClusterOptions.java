package io.lockstep.cli.local;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a local cluster. */
final class ClusterOptions {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    @Option(names = "--dir", paramLabel = "FOLDER", description = "The folder of the local cluster. Default: .lockstep")
    @Nullable
    String directory;

    @Option(
            names = "--site",
            paramLabel = "NAME",
            description = "The name of the local site to act on. The first site is a.")
    @Nullable
    String site;

    /** Returns the folder of the first site. */
    Path directory(Console console) {
        return console.resolve(directory == null ? LocalClusterFile.FOLDER : RawArgumentBytes.text(directory));
    }

    /** Returns the site that {@code --site} names, on this command or on the enclosing shell. */
    Optional<LocalSite> named(Console console) {
        return Optional.ofNullable(site)
                .or(() -> console.shared().map(shared -> shared.options().site))
                .map(name -> first(console)
                        .withName(LocalSite.named(directory(console), RawArgumentBytes.text(name))
                                .name()));
    }

    LocalSite site(Console console) {
        return named(console).orElseGet(() -> first(console));
    }

    LocalSite first(Console console) {
        return new LocalSite(
                directory(console), LocalSite.FIRST, directory == null ? "" : RawArgumentBytes.text(directory));
    }

    /**
     * Returns the site of {@code --site}, or else all sites. If no site exists, it returns the first site, which then
     * fails to open.
     */
    List<LocalSite> namedOrAll(Console console) throws IOException {
        List<LocalSite> all = all(console);
        return named(console).isPresent() || all.isEmpty() ? List.of(site(console)) : all;
    }

    /** Returns all sites that exist in the folder. */
    List<LocalSite> all(Console console) throws IOException {
        return LocalSite.all(directory(console)).stream()
                .map(site -> first(console).withName(site.name()))
                .toList();
    }

    /** Returns the node with this number or name, or the one that leads if the word is {@code leader}. */
    static LocalNode node(String word, LocalCluster local, Console console) throws IOException {
        if (!word.equals("leader")) {
            return local.node(word);
        }
        boolean mayElect = !local.majority(local.faults().read()).isEmpty();
        OptionalInt leader;
        try (ReadinessCheck readiness = readiness(local, console);
                ProgressIndicator _ = ProgressIndicator.of(console, "waiting for a leader")) {
            leader = readiness.awaitLeader(mayElect ? ELECTION_TIMEOUT : Duration.ZERO);
        }
        return local.node(Integer.toString(leader.orElseThrow(
                () -> new CommandFailed("no node leads: see " + local.site().command("status") + ", or name a node"))));
    }

    /**
     * Returns a readiness check that logs in as the user from the environment, if there is one. A local node
     * has no TLS, so it does not get a password that comes with TLS settings.
     */
    static ReadinessCheck readiness(LocalCluster cluster, Console console) {
        ConnectionOptions connection = new ConnectionOptions();
        return new ReadinessCheck(
                cluster,
                client -> connection
                        .logInUser(console)
                        .filter(who -> who.given().isPresent()
                                && connection.tls(console).isEmpty())
                        .map(who -> client.credentials(who.name(), who.given().orElseThrow()))
                        .orElse(client));
    }
}
