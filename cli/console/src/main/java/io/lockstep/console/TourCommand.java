package io.lockstep.console;

import io.lockstep.cli.command.Connection;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.console.cluster.Access;
import io.lockstep.console.cluster.Monitor;
import io.lockstep.console.http.PageServer;
import io.lockstep.console.tour.Playground;
import io.lockstep.console.tour.Story;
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
    PageOptions page = new PageOptions();

    private final Console console;

    TourCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        // The members would log every fault that the tour causes on purpose.
        System.getProperties().putIfAbsent(LogConfigurator.LEVEL_PROPERTY, "off");
        Playground playground = new Playground();
        Thread cleanUp = new Thread(
                () -> {
                    console.err().println();
                    console.note("Deleting the tour's clusters; this takes a few seconds.");
                    playground.close();
                },
                "tour-clean-up");
        Runtime.getRuntime().addShutdownHook(cleanUp);
        try (playground;
                PageServer server = page.listen()) {
            start(playground);
            try (Monitor monitor = new Monitor(plan(playground), INTERVAL)) {
                server.start(new Calls(monitor, playground, false).withTour(Story.teller(playground, monitor)));
                page.show(server, console, "The tour runs until Ctrl-C, which deletes its clusters.");
            }
        } finally {
            Waiting.removeShutdownHook(cleanUp);
        }
        return CommandFailed.DONE;
    }

    private void start(Playground playground) {
        try (Progress unused = Progress.of(console, "starting two sites")) {
            playground.start();
        } catch (ClusterStartException | ClientException failed) {
            throw new CommandFailed("the tour's clusters did not start: " + failed.getMessage());
        }
    }

    /** Ignores the user's variables, whose endpoints, certificates and password belong to a real cluster. */
    private Monitor.Plan plan(Playground playground) throws IOException {
        Console bare = new Console(console.in(), console.out(), console.err(), Map.of(), console.folder(), false);
        Connection connection = new Connection();
        connection.endpoints = String.join(",", playground.addresses());
        Access access = new Access(connection, bare);
        return new Monitor.Plan(
                List.copyOf(connection.endpoints(bare).values()), access, access, endpoints -> Optional.empty());
    }
}
