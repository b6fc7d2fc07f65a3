package io.lockstep.client;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.node.embedded.ClientLink;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;

/** Tests of several clients that compete on one node. Each test has a prefix of its own, and no lease expires unless it asks for that. */
@Lockstep(nodes = 1)
abstract class WithCompetingClients {
    static final Duration LONG = Duration.ofSeconds(60);
    static final Duration TTL = Duration.ofHours(1);

    final EmbeddedCluster cluster;
    final String prefix = UUID.randomUUID() + "/";
    final KvClient client;
    final Keyspace keys;
    private final List<KvClient> clients = new ArrayList<>();

    WithCompetingClients(EmbeddedCluster cluster) {
        this.cluster = cluster;
        this.client = connect(builder -> builder);
        this.keys = keysOf(client);
    }

    final KvClient connect(UnaryOperator<KvClientBuilder> settings) {
        KvClientBuilder builder =
                KvClient.builder().endpoints(cluster.endpoint(0)).timeout(LONG).leaseTtl(TTL);
        KvClient another = settings.apply(builder).build();
        clients.add(another);
        return another;
    }

    final Keyspace keysOf(KvClient other) {
        return other.keys().withPrefix(prefix);
    }

    final Keyspace rival() {
        return keysOf(connect(builder -> builder));
    }

    /** A client that the link can cut off, and whose managed lease then ends soon. */
    final Keyspace behind(ClientLink link) {
        return keysOf(
                connect(builder -> builder.endpoints(link.endpoints().get(0)).leaseTtl(Duration.ofSeconds(3))));
    }

    /** A client of a cluster that never answers. */
    final KvClient unanswered() {
        ClientLink link = cluster.link(prefix);
        link.cut();
        return connect(builder -> builder.endpoints(link.endpoints().get(0)).timeout(Duration.ofMillis(200)));
    }

    /** A client whose first call of this method is refused. */
    final Keyspace refusedOnce(MethodDescriptor<?, ?> method) {
        Status denied = Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");
        return keysOf(connect(builder -> builder.interceptors(new FailedResponses(method, denied, 1))));
    }

    final void awaitKeys(String below, int count) {
        until(() -> keys.list(below).count() == count);
    }

    static void until(Callable<Boolean> condition) {
        Awaitility.await().atMost(LONG).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    static <A> Future<A> inAnotherThread(Callable<A> work) {
        FutureTask<A> task = new FutureTask<>(work);
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    static <A> A result(Future<A> future) throws Exception {
        return future.get(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    @AfterEach
    void closeClients() {
        cluster.heal();
        clients.forEach(KvClient::close);
    }
}
