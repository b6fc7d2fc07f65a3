package io.lockstep.cli.local;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.admin.EndpointCommand;
import io.lockstep.cli.admin.StatusWarnings;
import io.lockstep.cli.command.CatchUpCheck;
import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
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
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "status",
        description = "Shows the state of each node of the local cluster.",
        footer = {
            "",
            "Without a local cluster, shows the members of the cluster in LOCKSTEP_ENDPOINTS. The exit code is 1 if a"
                    + " node does not answer.",
            "",
            "Examples:",
            "  kv status"
        })
final class StatusCommand implements Callable<Integer> {
    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    private final Console console;

    StatusCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        if (isElsewhere()) {
            return EndpointCommand.Status.ofCluster(console).call();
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

    /** Whether the environment names a cluster and there is no local one, as on a server or in its container. */
    private boolean isElsewhere() throws IOException {
        return cluster.directory == null
                && cluster.named(console).isEmpty()
                && console.environment("LOCKSTEP_ENDPOINTS", "ETCDCTL_ENDPOINTS")
                        .isPresent()
                && LocalClusterFile.read(cluster.directory(console)).isEmpty();
    }

    private Object[] row(LocalSite site, LocalNode node, Optional<StatusResponse> answer, LinkFaults faults) {
        String fault = LinkFaultFormatter.of(faults, node.index());
        String links = fault.isEmpty() ? "" : "; " + fault;
        String pid = node.pid().map(String::valueOf).orElse("-");
        if (answer.isEmpty()) {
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
        StatusResponse status = answer.get();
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
