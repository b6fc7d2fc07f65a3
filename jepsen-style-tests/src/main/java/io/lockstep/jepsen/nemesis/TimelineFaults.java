package io.lockstep.jepsen.nemesis;

import io.lockstep.client.KeyValue;
import io.lockstep.harness.cluster.ClientPortFirewall;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.ServerProcess;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.jepsen.workload.BackgroundWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * An operator's actions that start a new timeline. They run the real {@code kv} with no optional flag, because they
 * test its defaults. After each one, the first site leads and the second one follows.
 */
final class TimelineFaults {
    private static final String BACKUP = "backup.db";
    /** How often the users must write before a fault continues, so that they see each timeline. */
    private static final int WRITES = 30;
    /** Longer than a Java client waits before it tries another endpoint, and than a call's default timeout. */
    private static final int OUTAGE_MILLIS = 6_000;

    /** Allows for the start of a JVM on a busy machine. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);

    private static final int POLL_MILLIS = 50;

    private TimelineFaults() {}

    /**
     * The first site dies, and is restored from a backup that lacks its newest writes. Half of the time that is the
     * run's previous backup, which has been restored before, and may be older than a promotion.
     */
    static Fault restored(Cluster cluster, List<Integer> nodes, int pick) {
        return Fault.of(
                () -> {
                    boolean reuses =
                            pick % 2 == 0 && Files.exists(folder(cluster).resolve(BACKUP));
                    return (reuses ? ProblemList.NONE : save(cluster)).and(awaitUsers(cluster));
                },
                () -> {
                    if (!Files.exists(folder(cluster).resolve(BACKUP))) {
                        return ProblemList.of("no backup was made");
                    }
                    ProblemList killed = cluster.kill(nodes);
                    cluster.recordLoss(false);
                    return killed.and(ProblemList.ofEach(nodes, node -> restore(cluster, node)))
                            .and(cluster.start(nodes))
                            .and(cluster.health().awaitReady(Nemesis.RECOVERY))
                            .and(awaitUsers(cluster))
                            .and(follow(cluster));
                });
    }

    /** Deletes the previous backup, which {@code kv} would keep after a wipe. */
    private static ProblemList save(Cluster cluster) throws IOException {
        Files.deleteIfExists(folder(cluster).resolve(BACKUP));
        return kvAt(cluster, cluster, "snapshot", "save", BACKUP);
    }

    private static ProblemList restore(Cluster cluster, int node) throws IOException {
        String members = cluster.nodes().stream()
                .map(each -> cluster.name(each) + "=" + cluster.peerUrl(each))
                .collect(Collectors.joining(","));
        cluster.wipe(node);
        kv(
                cluster,
                List.of(
                        "snapshot",
                        "restore",
                        BACKUP,
                        "--name=" + cluster.name(node),
                        "--data-dir=" + cluster.data(node),
                        "--initial-cluster=" + members));
        return ProblemList.NONE;
    }

    /**
     * Both sites lose all disks, and start empty. The clients return only after the new store has passed the old
     * revision, if it can, so that a lower revision does not reveal the wipe.
     */
    static Fault wiped(Cluster cluster, List<Integer> nodes) {
        Fault standbyWiped = SiteOperatorFaults.standbyWiped(cluster, nodes);
        return Fault.of(
                () -> {
                    ProblemList problems = awaitUsers(cluster).and(standbyWiped.begin());
                    long revision = StandbyFaults.revision(cluster);
                    problems = problems.and(cluster.kill(nodes));
                    cluster.recordLoss(true);
                    problems = problems.and(SiteOperatorFaults.startEmpty(cluster));
                    WipedSourceFault.writePast(cluster, revision);
                    return problems;
                },
                () -> {
                    new ClientPortFirewall(cluster).open();
                    return standbyWiped.end().and(awaitUsers(cluster));
                });
    }

    /** The standby is detached and gets a write of its own. Then the leading site freezes for a while. */
    static Fault drill(Cluster cluster, List<Integer> nodes) {
        Cluster standby = cluster.standby().cluster();
        return Fault.of(
                () -> kvAt(cluster, standby, "site", "detach")
                        .and(kvAt(cluster, standby, "put", BackgroundWorkload.CHAIN_KEY, BackgroundWorkload.OF_DRILL)),
                () -> {
                    ProblemList paused = cluster.pause(nodes);
                    Wait.millis(OUTAGE_MILLIS);
                    return paused.and(cluster.resume(nodes))
                            .and(awaitUsers(cluster))
                            .and(follow(cluster));
                });
    }

    private static ProblemList follow(Cluster cluster) {
        return kvAt(
                cluster, cluster.standby().cluster(), "site", "follow", String.join(",", cluster.urls()), "--force");
    }

    private static ProblemList awaitUsers(Cluster cluster) {
        long[] first = {-1};
        return ClusterFaults.retryWithin(Nemesis.RECOVERY, "the Java clients do not write to the first site", () -> {
            long version = cluster.siteAdmin()
                    .ask(client -> client.keys().async().read(BackgroundWorkload.CHAIN_KEY))
                    .first()
                    .map(KeyValue::version)
                    .orElse(0L);
            first[0] = first[0] < 0 ? version : first[0];
            return version >= first[0] + WRITES;
        });
    }

    /** Runs a command at a site, and repeats it until it succeeds. */
    private static ProblemList kvAt(Cluster cluster, Cluster site, String... words) {
        List<String> command = new ArrayList<>(List.of(words));
        command.add("--endpoints=" + String.join(",", site.urls()));
        return ClusterFaults.retryWithin(Nemesis.RECOVERY, "the operator gave up", () -> {
            kv(cluster, command);
            return true;
        });
    }

    private static void kv(Cluster cluster, List<String> words) throws IOException {
        List<String> command = new ArrayList<>(((LockstepServer) cluster.kind()).kv());
        command.addAll(words);
        Path log = folder(cluster).resolve("kv.log");
        ProcessBuilder builder = ServerProcess.withoutUserSettings(Shell.process(command));
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
        ServerProcess process =
                ServerProcess.start(builder.directory(folder(cluster).toFile()), log);
        if (!Wait.until(COMMAND_TIMEOUT, POLL_MILLIS, () -> !process.isAlive()) || process.exitCode() != 0) {
            process.kill();
            throw new IOException("\"kv " + String.join(" ", words) + "\" failed: see " + log);
        }
    }

    /** Returns the folder of the run's results. */
    private static Path folder(Cluster cluster) {
        return Objects.requireNonNull(cluster.log(1).getParent());
    }
}
