package io.lockstep.console;

import io.lockstep.cli.command.ClusterFile;
import io.lockstep.cli.command.Connection;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Explain;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.OtherLogIn;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Variables;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.console.cluster.Access;
import io.lockstep.console.cluster.Monitor;
import io.lockstep.console.fault.LocalFaults;
import io.lockstep.console.http.PageServer;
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
    PageOptions page = new PageOptions();

    @Option(names = "--read-only", description = "Allow no changes: no edits, no resolutions, no kills.")
    boolean readOnly;

    @Option(
            names = "--dir",
            paramLabel = "FOLDER",
            description = "The folder of the cluster that \"kv up --dir\" started. Default: .lockstep")
    @Nullable
    String directory;

    @Mixin
    OtherLogIn other = new OtherLogIn();

    @Mixin
    Connection connection = new Connection();

    private final Console console;

    ConsoleCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Variables.check(console);
        Path root = console.resolve(directory == null ? ClusterFile.FOLDER : Bytes.text(directory));
        if (directory != null && connection.endpoints == null) {
            String site = connection.site == null ? LocalSite.FIRST : Bytes.text(connection.site);
            connection.endpoints =
                    String.join(",", LocalSite.named(root, site).cluster().endpoints());
            connection.site = null;
        }
        LocalFaults faults = new LocalFaults(root, console);
        try (PageServer server = page.listen();
                Monitor monitor = new Monitor(plan(faults), INTERVAL)) {
            server.start(new Calls(monitor, faults, readOnly));
            page.show(server, console, "The console runs until Ctrl-C. Whoever has the link acts as your user.");
        }
        return CommandFailed.DONE;
    }

    private Monitor.Plan plan(LocalFaults faults) throws IOException {
        Map<String, Endpoint> seeds = connection.endpoints(console);
        connection.who(console).ifPresent(who -> {
            // Keep the password, so that the user is asked only once.
            connection.user = Bytes.ofText(who.name());
            connection.password = Bytes.ofText(who.password(console, false));
        });
        checkLogIn();
        Connection elsewhere = other.connection(Bytes.ofText(String.join(",", seeds.keySet())), connection);
        return new Monitor.Plan(
                List.copyOf(seeds.values()),
                new Access(connection, console),
                new Access(elsewhere, console),
                faults::siteOf);
    }

    /** Fails for a wrong user or password. A cluster that does not answer is a reason to open the console. */
    private void checkLogIn() {
        try (KvClient client = connection.open(console, false);
                Progress unused = Progress.of(console, "waiting for the cluster")) {
            Waiting.on(client.cluster().members(Consistency.stale()));
        } catch (ClientException failed) {
            String why = Explain.failure(failed, connection.user != null);
            if (Explain.isRefusedCaller(failed)) {
                throw new CommandFailed(why);
            }
            console.error("the console keeps trying, but the cluster does not answer it yet: " + why);
        }
    }
}
