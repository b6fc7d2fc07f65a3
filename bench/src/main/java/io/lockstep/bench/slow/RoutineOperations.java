package io.lockstep.bench.slow;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.DefragmentRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.MemberPromoteRequest;
import io.lockstep.api.MemberRemoveRequest;
import io.lockstep.api.MoveLeaderRequest;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.crowd.CrowdCluster;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Does each routine operation once, under the load of a client that knows all members and never retries. */
final class RoutineOperations {
    static final String REQUIREMENT = "no wrong response";
    static final PerformanceAim AIM = new PerformanceAim("at most the peer's failed calls", (own, peer) -> peer - own);

    private static final long RETRY_MILLIS = 500;

    private final CrowdCluster cluster;
    private final LoopbackCluster members;
    private final Consumer<String> progress;
    private final List<ClientImpact> results = new ArrayList<>();

    RoutineOperations(CrowdCluster cluster, Consumer<String> progress) {
        this.cluster = cluster;
        this.members = cluster.members();
        this.progress = progress;
    }

    /** @param upgrade the system to which the members are upgraded first, or null */
    Outcome measure(RunSize size, @Nullable SystemUnderTest upgrade) throws IOException, InterruptedException {
        try (GrpcConnections admin = cluster.connect(members.endpoints())) {
            new LoadGenerator(admin).preload(Loads.backlog(size.backlogMiB()));
            step("no operation", () -> {});
            if (upgrade != null) {
                cluster.setSystem(upgrade);
                step("upgrade", this::restartAll);
            }
            step(
                    "back up",
                    () -> MaintenanceGrpc.newBlockingStub(admin.channel(0))
                            .withDeadlineAfter(SlowCluster.START_TIMEOUT)
                            .snapshot(SnapshotRequest.getDefaultInstance())
                            .forEachRemaining(part -> {}));
            step("compact", admin::compactAll);
        }
        step(
                "defragment",
                () -> members.endpoints()
                        .forEach(each -> cluster.call(
                                each, MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance())));
        if (size.tls()) {
            step("renew certificates", cluster::renewCertificate);
        }
        step(
                "move the leader",
                () -> change(
                        MaintenanceGrpc.getMoveLeaderMethod(),
                        MoveLeaderRequest.newBuilder()
                                .setTargetID(id(follower()))
                                .build()));
        step("restart", this::restartAll);
        changeMembers(follower());
        return LeaderLoss.sum(true, results)
                .withValue(results.stream().mapToDouble(ClientImpact::failed).sum());
    }

    private void changeMembers(int member) throws IOException, InterruptedException {
        step("replace", () -> {
            long id = id(member);
            members.stop(member);
            remove(id);
            add(member, false);
            members.awaitReady();
        });
        step("remove", () -> {
            remove(id(member));
            members.stop(member);
        });
        step("add and promote", () -> {
            long id = add(member, true);
            change(
                    ClusterGrpc.getMemberPromoteMethod(),
                    MemberPromoteRequest.newBuilder().setID(id).build());
            members.awaitReady();
        });
    }

    /** Each step has a new client, because gRPC's backoff would keep an old one away from a member that was down. */
    private void step(String name, LoadGenerator.Work work) throws IOException, InterruptedException {
        try (GrpcConnections client = cluster.connect(members.endpoints())) {
            ClientImpact result = ClientImpact.of(client.channel(0), work);
            results.add(result);
            progress.accept(name + ": " + result.text());
        }
    }

    /** The leader comes last. The pause lets the client reconnect before it loses the next member. */
    private void restartAll() throws IOException, InterruptedException {
        int first = follower();
        for (int done = 0; done < members.endpoints().size(); done++) {
            int member = (first + done) % members.endpoints().size();
            members.stop(member);
            members.join(member, false);
            members.awaitReady();
            TimeUnit.SECONDS.sleep(2);
        }
    }

    private void remove(long id) throws InterruptedException {
        change(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(id).build());
    }

    private long add(int member, boolean learner) throws IOException, InterruptedException {
        var request = MemberAddRequest.newBuilder()
                .addPeerURLs(cluster.peerUrl(member))
                .setIsLearner(learner);
        long id = change(ClusterGrpc.getMemberAddMethod(), request.build())
                .getMember()
                .getID();
        members.join(member, true);
        return id;
    }

    /** Asks the leader until it agrees. It refuses a change soon after another, and the promotion of a lagging learner. */
    private <Q extends Message, A> A change(MethodDescriptor<Q, A> method, Q request) throws InterruptedException {
        long endNanos = System.nanoTime() + SlowCluster.START_TIMEOUT.toNanos();
        while (true) {
            try {
                return cluster.call(members.endpoints().get(cluster.leader()), method, request);
            } catch (LoadFailedException refused) {
                if (System.nanoTime() - endNanos > 0) {
                    throw refused;
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }
    }

    private int follower() {
        return (cluster.leader() + 1) % members.endpoints().size();
    }

    private long id(int member) {
        return cluster.call(
                        members.endpoints().get(member),
                        MaintenanceGrpc.getStatusMethod(),
                        StatusRequest.getDefaultInstance())
                .getHeader()
                .getMemberId();
    }
}
