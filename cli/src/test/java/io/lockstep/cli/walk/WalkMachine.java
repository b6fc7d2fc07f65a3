package io.lockstep.cli.walk;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.client.KvClient;
import io.lockstep.node.KvNode;
import io.lockstep.node.MemberStages;
import io.lockstep.node.NodeStartException;
import io.lockstep.node.ShiftedClock;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.embedded.Cable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A machine of the walk, which is a member of the cluster or a site of one member, and what the walk knows about it. */
final class WalkMachine implements AutoCloseable {
    static final String USER = "root";
    static final String PASSWORD = "secret";

    /** A site that may not serve lets a call wait until its timeout, so this is short. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    /** A copy of the data directory, and the history that it belongs to. */
    record Image(Path folder, Object history) {}

    /** @param data what was read when the backup was made; empty if the keys were changing */
    record Backup(Path file, long revision, Optional<Map<String, String>> data) {}

    final String name;
    final Machine machine;
    final ShiftedClock clock = new ShiftedClock();

    /** Equal for sites that have followed each other, and of which only one may therefore accept writes. */
    Object history = new Object();

    @Nullable
    Image image;

    @Nullable
    Backup backup;

    /** Whether {@code --force-new-cluster} was refused, and the service manager keeps trying. */
    boolean retriesForce;

    private final boolean users;
    private final Cable cable;
    private final String address;
    private @Nullable KvClient client;
    private @Nullable MachineObservation observed;
    private CompletableFuture<String> fatal = new CompletableFuture<>();

    WalkMachine(String name, Machine machine, boolean users) throws IOException {
        this.name = name;
        this.machine = machine;
        this.users = users;
        this.cable = new Cable("http://" + localAddress());
        this.address = cable.url().substring("http://".length());
        Path settings = machine.file("/etc/lockstep/lockstep.yaml");
        // The default timeouts of Raft, since many nodes share the cores.
        String rest = Files.readString(settings).replaceAll("(heartbeat-interval|election-timeout):.*\n", "");
        Files.writeString(settings, rest + "advertise-client-urls: " + cable.url() + "\n");
    }

    /** Where the clients and the operator of this machine reach it, even while the network is cut. */
    String localAddress() {
        return machine.reachable("127.0.0.1:2379");
    }

    /** Where other sites reach this machine. */
    String address() {
        return address;
    }

    String peerUrl() {
        return machine.reachable("http://127.0.0.1:2380");
    }

    Cable cable() {
        return cable;
    }

    Path disk() {
        return machine.file("/var/lib/lockstep");
    }

    /** Replaces the variables that the node's service reads. */
    void setVariables(String... lines) {
        try {
            Files.write(machine.file("/etc/default/lockstep"), List.of(lines));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void dropForce() {
        retriesForce = false;
        setVariables();
    }

    /** Starts the node, and returns why it refuses if it does. */
    Optional<RuntimeException> start() {
        CompletableFuture<String> ended = new CompletableFuture<>();
        fatal = ended;
        try {
            machine.start((what, cause) -> ended.complete(what), clock);
        } catch (NodeStartException | ConfigException refused) {
            return Optional.of(refused);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var builder = KvClient.builder().channels(List.of(node().channel())).timeout(CALL_TIMEOUT);
        client = (users ? builder.credentials(USER, PASSWORD) : builder).build();
        return Optional.empty();
    }

    void powerOff() {
        end(machine::powerOff);
    }

    void stop() {
        end(machine::stop);
    }

    private void end(Runnable how) {
        if (client != null) {
            client.close();
            client = null;
            how.run();
        }
    }

    /** Ends a node that has reported that it can't continue, as its process would, and returns what it reported. */
    Optional<String> endIfFatal() {
        if (!runs() || !fatal.isDone()) {
            return Optional.empty();
        }
        powerOff();
        return Optional.of(fatal.join());
    }

    boolean runs() {
        return client != null;
    }

    KvNode node() {
        return machine.node();
    }

    KvClient client() {
        return Objects.requireNonNull(client, "the node is stopped");
    }

    /** The node's channel, as root if auth is on. */
    Channel authorizedChannel() {
        Metadata headers = new Metadata();
        if (users) {
            String token = AuthGrpc.newBlockingStub(node().channel())
                    .withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .authenticate(AuthenticateRequest.newBuilder()
                            .setName(USER)
                            .setPassword(PASSWORD)
                            .build())
                    .getToken();
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        return ClientInterceptors.intercept(node().channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    boolean hasLeader() {
        return runs() && node().leaderId() != 0;
    }

    /** Whether this member has a leader, and no member joins or leaves. */
    boolean seesNoJoin() {
        return hasLeader() && MemberStages.areSettled(node());
    }

    void observeAgain() {
        observed = MachineObservation.at(client(), observed == null ? Set.of() : observed.conflicts());
    }

    /** The last look at this disk, even if the node is stopped now. Empty if the disk has been replaced since. */
    Optional<MachineObservation> seen() {
        return Optional.ofNullable(observed);
    }

    boolean hasKeys() {
        return seen().filter(last -> !last.keys().isEmpty()).isPresent();
    }

    /** The last look, if the node runs. */
    Optional<MachineObservation> live() {
        return seen().filter(any -> runs());
    }

    /** Whether clients may expect this node to accept writes. */
    boolean leads() {
        return live().filter(MachineObservation::leads).isPresent() && node().isLeader();
    }

    void forgetObservation() {
        observed = null;
    }

    @Override
    public void close() {
        powerOff();
        cable.close();
    }

    @Override
    public String toString() {
        return name;
    }
}
