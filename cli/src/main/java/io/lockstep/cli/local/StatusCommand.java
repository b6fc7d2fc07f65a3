package io.lockstep.cli.local;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.admin.EndpointCommand;
import io.lockstep.cli.admin.StatusWarnings;
import io.lockstep.cli.command.CatchUpCheck;
import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.EnvironmentVariables;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.fault.LinkFaultFormatter;
import io.lockstep.proto.fault.LinkFaults;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "status",
        description = "Shows the state of each node of a cluster.",
        footer = {
            "",
            "By default, it shows the local cluster, or if there is none, the cluster in LOCKSTEP_ENDPOINTS. With a"
                    + " connection option other than --site, it asks that cluster for its members, and shows them all."
                    + " The exit code is 1 if a node does not respond.",
            "",
            "Examples:",
            "  kv status",
            "  kv status --endpoints 10.0.0.1:2379"
        })
final class StatusCommand implements Callable<Integer> {
    @Option(names = "--dir", paramLabel = "FOLDER", description = "The folder of the local cluster. Default: .lockstep")
    @Nullable
    String directory;

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Spec
    @Nullable
    CommandSpec spec;

    /** Not a mixin, because the connection options have {@code --site} too. */
    private final ClusterOptions cluster = new ClusterOptions();

    private final Console console;

    StatusCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        cluster.directory = directory;
        cluster.site = connection.site;
        if (hasConnectionOption() || isElsewhere()) {
            return EndpointCommand.Status.ofCluster(console, connection).call();
        }
        boolean allAnswer = true;
        LocalSite site = cluster.site(console);
        try (LocalCluster local = LocalCluster.openReadOnly(site, console)) {
            List<Optional<StatusResponse>> statuses;
            try (ReadinessCheck readiness = ClusterOptions.readiness(local, console);
                    ProgressIndicator _ = ProgressIndicator.of(console, "waiting for the nodes")) {
                statuses = readiness.statuses();
            }
            LinkFaults faults = local.faults().read();
            TextTable table =
                    TextTable.ofWords("NODE", "PID", "ENDPOINT", "ROLE", "TERM", "REVISION", "APPLIED", "STATE");
            for (LocalNode node : local.nodes()) {
                Optional<StatusResponse> status = statuses.get(node.number() - 1);
                allAnswer &= status.isPresent();
                table.row(row(site, node, status, faults));
            }
            console.out().print(table);
            console.out().flush();
            if (!faults.isEmpty()) {
                console.note(site.command("heal") + " ends the cuts and delays");
            }
            // The advice must not compact another site, or the cluster that the environment names.
            String compact = "kv compact --endpoints "
                    + String.join(
                            ",", local.nodes().stream().map(LocalNode::endpoint).toList());
            StatusWarnings.of(statuses, at -> local.nodes().get(at).name())
                    .forEach(line -> console.note(line.replace("kv compact", compact)));
        }
        return allAnswer ? CommandFailed.DONE : CommandFailed.FAILED;
    }

    private boolean hasConnectionOption() {
        Optional<String> typed = Objects.requireNonNull(spec).commandLine().getParseResult().matchedOptions().stream()
                .map(OptionSpec::longestName)
                .filter(name -> !name.equals("--dir") && !name.equals("--site"))
                .findFirst();
        if (typed.isPresent() && directory != null) {
            throw CommandFailed.usage("--dir reads the files of a local cluster, and can't be combined with "
                    + typed.get() + ": leave one of them out");
        }
        return typed.isPresent();
    }

    /**
     * Whether the enclosing shell has endpoints, or the environment names a cluster and there is no local one, as on a
     * server or in its container.
     */
    private boolean isElsewhere() throws IOException {
        if (directory != null || cluster.named(console).isPresent()) {
            return false;
        }
        return console.shared().map(shell -> shell.options().endpoints).isPresent()
                || (EnvironmentVariables.has(console, "ENDPOINTS")
                        && LocalClusterFile.read(cluster.directory(console)).isEmpty());
    }

    private Object[] row(LocalSite site, LocalNode node, Optional<StatusResponse> response, LinkFaults faults) {
        String fault = LinkFaultFormatter.of(faults, node.index());
        String links = fault.isEmpty() ? "" : "; " + fault;
        String pid = node.pid().map(String::valueOf).orElse("-");
        if (response.isEmpty()) {
            return new Object[] {
                node.name(),
                pid,
                node.endpoint(),
                "-",
                "-",
                "-",
                "-",
                console.bad(whySilent(site, node, faults)) + links
            };
        }
        StatusResponse status = response.get();
        boolean leads = status.getLeader() == status.getHeader().getMemberId();
        String role = leads ? "leader" : status.getIsLearner() ? "learner" : "follower";
        boolean healthy = status.getLeader() != 0 && status.getErrorsList().isEmpty();
        String state = healthy
                ? console.good("serves")
                : console.bad(
                        status.getErrorsList().isEmpty()
                                ? "knows no leader"
                                : ControlCharEscaper.line(String.join("; ", status.getErrorsList())));
        return new Object[] {
            node.name(),
            pid,
            node.endpoint(),
            role,
            Long.toUnsignedString(status.getRaftTerm()),
            Long.toString(status.getHeader().getRevision()),
            Long.toUnsignedString(status.getRaftAppliedIndex()),
            state + links
        };
    }

    private String whySilent(LocalSite site, LocalNode node, LinkFaults faults) {
        if (node.isPaused()) {
            return "paused: " + site.typed("start " + node.number());
        }
        if (node.pid().isPresent()) {
            if (new CatchUpCheck(new ConnectionOptions(), console).isCatchingUp(Endpoint.parse(node.endpoint()))) {
                return "catches up";
            }
            boolean isCutOff = !faults.majority(any -> true).contains(node.index());
            return isCutOff && new ConnectionOptions().logInUser(console).isPresent()
                    ? "no log-in without a majority"
                    : "does not answer: " + site.typed("logs " + node.number());
        }
        return node.hasCrashed()
                ? "crashed: " + site.typed("logs " + node.number())
                : "stopped: " + site.typed("start " + node.number());
    }
}
