package io.lockstep.node.rpc.call;

import io.lockstep.api.AlarmType;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.rpc.response.ResponseMemory;
import io.lockstep.node.serve.members.NodeStatus;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.Supplier;

/** Exports the {@link NodeStatus} as metrics, under etcd's names where the meaning is the same. */
final class NodeStatusMetrics {
    private NodeStatusMetrics() {}

    static void register(
            NodeServices services, OpenCallLimiter openCalls, OpenStreamTracker openStreams, ResponseMemory memory) {
        PrometheusRegistry registry = services.metrics();
        CallbackMetrics metrics = new CallbackMetrics(registry);
        NodeStatus status = services.status();
        metrics.gauge(
                "etcd_server_has_leader", "1 if this member knows of a leader.", () -> flag(status.leaderId() != 0));
        metrics.gauge(
                "etcd_server_is_leader",
                "1 if this member leads.",
                () -> flag(status.leaderId() == services.memberId()));
        metrics.gauge("etcd_server_is_learner", "1 if this member has no vote.", () -> flag(status.isLearner()));
        metrics.gauge(
                "lockstep_member_stalled",
                "1 while this member can't do its work: its disk hangs, or its apply thread is stuck.",
                () -> flag(!status.stall().isEmpty()));
        metrics.counter(
                "etcd_server_leader_changes_seen_total",
                "Changes of the leader that this member has seen.",
                status::leaderChanges);
        metrics.counter(
                "etcd_server_proposals_committed_total",
                "The index of the last entry known to be committed.",
                status::committedIndex);
        metrics.counter(
                "etcd_server_proposals_applied_total",
                "The index of the last entry applied here.",
                status::appliedIndex);
        metrics.gauge("lockstep_raft_term", "The Raft term as this member knows it.", status::term);
        metrics.gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the state on disk.", status::dbSizeBytes);
        metrics.gauge(
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "Size of the live data in the state on disk.",
                status::dbSizeInUseBytes);
        metrics.gauge(
                "etcd_server_quota_backend_bytes",
                "The quota for the size of the state; 0 if there is none.",
                () -> services.quota().quotaBytes());
        GaugeWithCallback.builder()
                .name("lockstep_alarms")
                .help("Members with a raised alarm, by alarm.")
                .labelNames("alarm")
                .callback(point -> List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)
                        .forEach(alarm -> point.call(
                                status.alarms().stream()
                                        .filter(raised -> raised.getAlarm() == alarm)
                                        .count(),
                                alarm.name())))
                .register(registry);
        metrics.gauge("lockstep_open_calls", "Client calls in progress.", openCalls::open);
        metrics.gauge("lockstep_open_streams", "Streams of clients that are open.", openStreams::open);
        metrics.gauge(
                "lockstep_held_answer_bytes",
                "Size of the responses in memory that clients have not read yet.",
                memory::heldBytes);
        metrics.gauge(
                "lockstep_long_answer_bytes",
                "Size of the long responses on disk that clients have not read yet.",
                () -> services.spooler().bytes());
        metrics.gauge(
                "lockstep_long_answers_waiting",
                "Calls that wait for their long response to be written to disk.",
                () -> services.spooler().waiting());
        metrics.counter(
                "lockstep_unread_answers_given_up_total",
                "Responses that were dropped because their clients did not read them in time.",
                () -> services.admission().dropCount(DropReason.UNREAD_RESPONSE));
        label(
                registry,
                "etcd_server_version",
                "The level of the etcd API.",
                "server_version",
                () -> status.etcdVersion().text());
        label(
                registry,
                "etcd_cluster_version",
                "The level of the etcd API.",
                "cluster_version",
                () -> status.clusterVersion().shortText());
        label(registry, "lockstep_version", "The version of this software.", "version", services::productVersion);
        label(
                registry,
                "etcd_server_id",
                "The id of this member.",
                "server_id",
                () -> Long.toHexString(services.memberId()));
    }

    private static double flag(boolean set) {
        return set ? 1 : 0;
    }

    private static void label(
            PrometheusRegistry registry, String name, String help, String label, Supplier<String> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(label)
                .callback(point -> point.call(1, value.get()))
                .register(registry);
    }
}
