package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.check.ConvergenceChecker;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.client.EventLogReconstructor;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.client.Parallel;
import io.lockstep.jepsen.nemesis.Nemesis;
import io.lockstep.jepsen.participant.EventLogRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads what each member holds at the end of a run: the log of all changes, and a hash of the state. */
final class FinalMemberStateReader {
    private static final int RETRY_MILLIS = 100;
    private static final int READ_ATTEMPTS = 5;
    private static final long NO_RESPONSE = -1;
    /**
     * How long the sites may take to reach the same compact revision. A standby fetches its source's compact revision
     * once a minute.
     */
    private static final Duration COMPACTED_ALIKE = Duration.ofSeconds(90);

    private final Cluster cluster;
    private final Optional<EventLogRecorder> logRecorder;
    // The threads that read the members write to both collections.
    private final Map<Integer, ConvergenceChecker.MemberState> states = new ConcurrentSkipListMap<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();

    /** @param logRecorder the recorded history, if the members have compacted theirs */
    FinalMemberStateReader(Cluster cluster, Optional<EventLogRecorder> logRecorder) {
        this.cluster = cluster;
        this.logRecorder = logRecorder;
    }

    /** Waits, with a timeout, until all members have the same revision. Returns the highest revision. */
    long awaitSameRevision() {
        Predicate<NavigableSet<Long>> agree = all -> all.size() == 1 && all.first() != NO_RESPONSE;
        NavigableSet<Long> revisions = Wait.poll(Nemesis.RECOVERY, RETRY_MILLIS, this::revisions, agree);
        if (!agree.test(revisions)) {
            problems.add("nodes stay at different revisions: " + revisions);
        }
        return revisions.last();
    }

    long newestRevision() {
        return revisions().last();
    }

    private NavigableSet<Long> revisions() {
        return cluster.nodesOfAllSites().stream().map(this::revision).collect(Collectors.toCollection(TreeSet::new));
    }

    private long revision(int node) {
        return cluster.status(node).map(NodeStatus::revision).orElse(NO_RESPONSE);
    }

    /**
     * Reads all members. Reads them again if a write that had timed out takes effect in between.
     *
     * @param hasRecovered whether the cluster works. If it does not, the run is already invalid, and each further
     *     attempt would only wait for minutes for a member that is stuck
     */
    void read(boolean hasRecovered) {
        if (cluster.hasStandby()) {
            compactAlike();
        }
        int attempts = 0;
        do {
            states.clear();
            Parallel.each(cluster.nodesOfAllSites(), this::read);
        } while (hasRecovered && problems.isEmpty() && ++attempts < READ_ATTEMPTS && !endAtOneRevision());
    }

    /** Waits until both sites have the same compact revision, because only then can their hashes be compared. */
    private void compactAlike() {
        long deadline = System.nanoTime() + COMPACTED_ALIKE.toNanos();
        NavigableSet<Long> compacted = compactRevisions();
        while (compacted.size() > 1) {
            if (System.nanoTime() - deadline >= 0) {
                problems.add("nodes stay compacted to different revisions: " + compacted);
                return;
            }
            if (compactRevision(1) < compacted.last()) {
                cluster.compact(1, compacted.last());
            }
            Wait.millis(RETRY_MILLIS);
            compacted = compactRevisions();
        }
    }

    private NavigableSet<Long> compactRevisions() {
        return cluster.nodesOfAllSites().stream()
                .map(this::compactRevision)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private long compactRevision(int node) {
        try (NodeClient connection = NodeClient.of(cluster, node)) {
            return Math.max(0, connection.compactRevision());
        }
    }

    private boolean endAtOneRevision() {
        return states.values().stream()
                        .map(state -> state.log().lastRevision())
                        .distinct()
                        .count()
                <= 1;
    }

    private void read(int node) {
        try (NodeClient connection = NodeClient.of(cluster, node)) {
            long revision = revision(node);
            EventLog log = logRecorder.isPresent()
                    ? heard(logRecorder.get(), node, revision)
                    : EventLogReconstructor.read(connection);
            long hashed = logRecorder.isPresent() ? revision : log.lastRevision();
            states.put(node, new ConvergenceChecker.MemberState(log, connection.hash(hashed)));
        } catch (RuntimeException e) {
            problems.add("the log of n" + node + " could not be read: " + e.getMessage());
        }
    }

    /**
     * Picks one of the logs that the watches have recorded, to stand for this node's log. Different nodes get different
     * logs, so that the recorded logs are compared with each other too.
     */
    private static EventLog heard(EventLogRecorder recorder, int node, long revision) {
        List<EventLog> logs = recorder.logs(revision, Nemesis.RECOVERY);
        return logs.get(node % logs.size());
    }

    Map<Integer, ConvergenceChecker.MemberState> byNode() {
        return states;
    }

    /** Returns the reasons why members did not converge, or could not be read. */
    List<String> problems() {
        return problems;
    }
}
