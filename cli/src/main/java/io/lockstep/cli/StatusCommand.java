package io.lockstep.cli;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.cluster.ClusterFile;
import io.lockstep.cli.cluster.LocalCluster;
import io.lockstep.cli.cluster.LocalNode;
import io.lockstep.cli.cluster.LocalSite;
import io.lockstep.cli.cluster.Readiness;
import io.lockstep.cli.output.Shown;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "status",
        description = "How the nodes of the local cluster are; where there is none, those of LOCKSTEP_ENDPOINTS.",
        footer = {"", "Exit code 1 if a node does not answer.", "", "Examples:", "  kv status"})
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
        try (LocalCluster local = LocalCluster.look(site, console)) {
            List<Optional<StatusResponse>> statuses;
            try (Readiness readiness = ClusterOptions.readiness(local, console);
                    Progress unused = Progress.of(console, "waiting for the nodes")) {
                statuses = readiness.statuses();
            }
            TextTable table =
                    TextTable.ofWords("NODE", "PID", "ENDPOINT", "ROLE", "TERM", "REVISION", "APPLIED", "STATE");
            for (LocalNode node : local.nodes()) {
                Optional<StatusResponse> status = statuses.get(node.number() - 1);
                allAnswer &= status.isPresent();
                table.row(row(site, node, status));
            }
            console.out().print(table);
            console.out().flush();
            String upgrade = upgrade(statuses);
            if (!upgrade.isEmpty()) {
                console.note(upgrade);
            }
        }
        return allAnswer ? CommandFailed.DONE : CommandFailed.FAILED;
    }

    /** On a server, or in its container, nobody has started a local cluster, and the environment says which one is meant. */
    private boolean isElsewhere() throws IOException {
        return cluster.directory == null
                && cluster.named(console).isEmpty()
                && console.environment("LOCKSTEP_ENDPOINTS", "ETCDCTL_ENDPOINTS")
                        .isPresent()
                && ClusterFile.read(cluster.directory(console)).isEmpty();
    }

    /** What members of several versions may do, by the one that has applied most; empty: they are all of one version, for good. */
    static String upgrade(List<Optional<StatusResponse>> statuses) {
        return statuses.stream()
                .flatMap(Optional::stream)
                .filter(status -> status.getFeatureLevel() > 0)
                .max(Comparator.comparingLong(StatusResponse::getRaftAppliedIndex))
                .map(StatusCommand::upgrade)
                .orElse("");
    }

    private static String upgrade(StatusResponse status) {
        int level = status.getFeatureLevel();
        if (!status.getMembersBehind().isEmpty()) {
            return "feature level " + level + ": these members do not know all of the newest version yet: "
                    + status.getMembersBehind();
        }
        return status.getKnownFeatureLevel() == level
                ? ""
                : "feature level " + level + ", all members know " + status.getKnownFeatureLevel()
                        + ": members can still go back to the previous version";
    }

    private Object[] row(LocalSite site, LocalNode node, Optional<StatusResponse> answer) {
        String pid = node.pid().map(String::valueOf).orElse("-");
        if (answer.isEmpty()) {
            String state = node.pid().isPresent()
                    ? "does not answer: " + site.typed("logs " + node.number())
                    : node.isStale()
                            ? "crashed: " + site.typed("logs " + node.number())
                            : "stopped: " + site.typed("start " + node.number());
            return new Object[] {node.name(), pid, node.endpoint(), "-", "-", "-", "-", console.bad(state)};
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
                                : Shown.line(String.join("; ", status.getErrorsList())));
        return new Object[] {
            node.name(),
            pid,
            node.endpoint(),
            role,
            Long.toUnsignedString(status.getRaftTerm()),
            Long.toString(status.getHeader().getRevision()),
            Long.toUnsignedString(status.getRaftAppliedIndex()),
            state
        };
    }
}
