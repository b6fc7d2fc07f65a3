package io.lockstep.console;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.console.cluster.ClusterMonitor;
import io.lockstep.console.cluster.MemberClientFactory;
import io.lockstep.console.http.ConsoleHttpServer;
import io.lockstep.console.tour.TourClusters;
import io.lockstep.console.tour.TourStepRunner;
import io.lockstep.node.boot.logging.LogConfigurator;
import io.lockstep.node.embedded.ClusterStartException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "tour",
        description = "Starts throwaway clusters to break and heal in the browser, with a guided tour.",
        footer = {
            "",
            "Two sites of three members run inside this process, on free ports and in temporary folders. They touch no other cluster, and Ctrl-C deletes them.",
            "",
            "Examples:",
            "  kv tour",
            "  kv tour --no-open --port 8379          for a tunnel: ssh -L 8379:127.0.0.1:8379 HOST"
        })
final class TourCommand implements Callable<Integer> {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    @Mixin
    WebServerOptions page = new WebServerOptions();

    private final Console console;

    TourCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        // The members would log every fault that the tour causes on purpose.
        System.getProperties().putIfAbsent(LogConfigurator.LEVEL_PROPERTY, "off");
        TourClusters clusters = new TourClusters();
        Thread cleanUp = new Thread(
                () -> {
                    console.err().println();
                    console.note("Deleting the tour's clusters; this takes a few seconds.");
                    clusters.close();
                },
                "tour-clean-up");
        Runtime.getRuntime().addShutdownHook(cleanUp);
        try (clusters;
                ConsoleHttpServer server = page.listen()) {
            start(clusters);
            try (ClusterMonitor monitor = new ClusterMonitor(plan(clusters), INTERVAL)) {
                server.start(
                        new ApiRoutes(monitor, clusters, false).withTour(TourStepRunner.stepRunner(clusters, monitor)));
                page.show(server, console, "The tour runs until Ctrl-C, which deletes its clusters.");
            }
        } finally {
            InterruptibleWait.removeShutdownHook(cleanUp);
        }
        return CommandFailed.DONE;
    }

    private void start(TourClusters clusters) {
        try (ProgressIndicator _ = ProgressIndicator.of(console, "starting two sites")) {
            clusters.start();
        } catch (ClusterStartException | ClientException failed) {
            throw new CommandFailed("the tour's clusters did not start: " + failed.getMessage());
        }
    }

    /** Ignores the user's variables, whose endpoints, certificates and password belong to a real cluster. */
    private ClusterMonitor.Config plan(TourClusters clusters) throws IOException {
        Console bare = new Console(console.in(), console.out(), console.err(), Map.of(), console.folder(), false);
        ConnectionOptions connection = new ConnectionOptions();
        connection.endpoints = String.join(",", clusters.addresses());
        MemberClientFactory clients = new MemberClientFactory(connection, bare);
        return new ClusterMonitor.Config(
                List.copyOf(connection.endpoints(bare).values()), clients, clients, endpoints -> Optional.empty());
    }
}
