package io.lockstep.console;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.EnvironmentVariables;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.OtherSiteLogInOptions;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.console.cluster.ClusterMonitor;
import io.lockstep.console.cluster.MemberClientFactory;
import io.lockstep.console.fault.LocalFaultInjector;
import io.lockstep.console.http.ConsoleHttpServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "console",
        description = "Shows the cluster and its keys in the browser.",
        footer = {
            "",
            "The page is served on 127.0.0.1 until Ctrl-C. Whoever has the link acts as your user, so keep it to yourself. The console also starts while the cluster is down.",
            "",
            "Examples:",
            "  kv console",
            "  kv console --read-only --endpoints https://10.0.0.1:2379 --cacert ca.crt --user root",
            "  kv console --no-open --port 8379       for a tunnel: ssh -L 8379:127.0.0.1:8379 HOST"
        })
final class ConsoleCommand implements Callable<Integer> {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    @Mixin
    WebServerOptions page = new WebServerOptions();

    @Option(names = "--read-only", description = "Allow no changes: no edits, no resolutions, no kills.")
    boolean readOnly;

    @Option(
            names = "--dir",
            paramLabel = "FOLDER",
            description = "The folder of the cluster that \"kv up --dir\" started. Default: .lockstep")
    @Nullable
    String directory;

    @Mixin
    OtherSiteLogInOptions other = new OtherSiteLogInOptions();

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    private final Console console;

    ConsoleCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        EnvironmentVariables.check(console);
        String folder = directory == null ? "" : RawArgumentBytes.text(directory);
        Path root = console.resolve(directory == null ? LocalClusterFile.FOLDER : folder);
        if (directory != null && connection.endpoints == null) {
            connection.endpoints = String.join(",", connection.localEndpoints(root));
            connection.node = null;
            connection.site = null;
        }
        LocalFaultInjector faults = new LocalFaultInjector(new LocalSite(root, LocalSite.FIRST, folder), console);
        try (ConsoleHttpServer server = page.listen();
                ClusterMonitor monitor = new ClusterMonitor(plan(faults), INTERVAL)) {
            server.start(new ApiRoutes(monitor, faults, readOnly));
            page.show(server, console, "The console runs until Ctrl-C. Whoever has the link acts as your user.");
        }
        return CommandFailed.DONE;
    }

    private ClusterMonitor.Config plan(LocalFaultInjector faults) throws IOException {
        Map<String, Endpoint> seeds = connection.endpoints(console);
        connection.logInUser(console).ifPresent(who -> {
            // Keep the password, so that the user is asked only once.
            connection.user = RawArgumentBytes.ofText(who.name());
            connection.password = RawArgumentBytes.ofText(who.password(console, false));
        });
        checkLogIn();
        ConnectionOptions elsewhere =
                other.connection(RawArgumentBytes.ofText(String.join(",", seeds.keySet())), connection);
        return new ClusterMonitor.Config(
                List.copyOf(seeds.values()),
                new MemberClientFactory(connection, console),
                new MemberClientFactory(elsewhere, console),
                faults::siteOf);
    }

    /**
     * Fails for a wrong user or password, but not if the cluster is unreachable: that is a reason to open the console.
     */
    private void checkLogIn() {
        try (KvClient client = connection.open(console, false);
                ProgressIndicator _ = ProgressIndicator.of(console, "waiting for the cluster")) {
            InterruptibleWait.await(client.cluster().members(Consistency.stale()));
        } catch (ClientException failed) {
            String why = ErrorExplainer.failure(failed, connection.user != null);
            if (ErrorExplainer.isAuthFailure(failed)) {
                throw new CommandFailed(why);
            }
            console.error("the console keeps trying, but the cluster does not answer it yet: " + why);
        }
    }
}
