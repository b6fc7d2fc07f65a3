package io.lockstep.bench.crowd;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.auth.Permission;
import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.http2.Sockets;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.node.base.tls.AutoCertificate;
import io.lockstep.proto.failure.ExceptionMessages;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The members that a crowd or another load calls, with or without TLS, and an administrator's calls to them. */
public final class CrowdCluster implements AutoCloseable {
    /** The lowest cost. At the default, etcd would hash for minutes to log in a crowd. */
    private static final String BCRYPT_COST = "--bcrypt-cost=4";

    private static final String CLIENT_TLS = "client-tls";
    private static final String ROOT = "root";
    private static final Pattern OUT_OF_MEMORY =
            Pattern.compile("OutOf(Direct)?MemoryError|fatal error: .*out of memory");
    private static final long POLL_MILLIS = 100;

    private SystemUnderTest system;
    private final int size;
    private final @Nullable SslContext tls;
    private final Crowd admin;
    private final LoopbackCluster members;
    private boolean authEnabled;

    private CrowdCluster(SystemUnderTest system, int size, Path parent, @Nullable SslContext tls)
            throws IOException, InterruptedException {
        this.system = system;
        this.size = size;
        this.tls = tls;
        this.admin = new Crowd(tls);
        try {
            this.members = LoopbackCluster.start(new Servers(), parent);
        } catch (IOException | InterruptedException | RuntimeException e) {
            admin.close();
            throw e;
        }
    }

    public static CrowdCluster plain(SystemUnderTest system, int size, Path parent)
            throws IOException, InterruptedException {
        return new CrowdCluster(system, size, parent, null);
    }

    /** Uses TLS on both ports. The clients trust any certificate, since they only call these members, on loopback. */
    public static CrowdCluster withTls(SystemUnderTest system, int size, Path parent)
            throws IOException, InterruptedException {
        SslContextBuilder tls = GrpcSslContexts.configure(
                SslContextBuilder.forClient(), Sockets.hasNativeTls() ? SslProvider.OPENSSL : SslProvider.JDK);
        return new CrowdCluster(
                system,
                size,
                parent,
                tls.trustManager(InsecureTrustManagerFactory.INSTANCE).build());
    }

    public LoopbackCluster members() {
        return members;
    }

    /** Sets what members run after their next {@link LoopbackCluster#join}. */
    public void setSystem(SystemUnderTest system) {
        this.system = system;
    }

    public GrpcConnections connect(List<String> endpoints) {
        return GrpcConnections.toMembersThatAreUp(endpoints, tls);
    }

    public String peerUrl(int member) {
        return members.peerUrl(member).replace("http:", tls == null ? "http:" : "https:");
    }

    /** Replaces the certificate of the client ports, and connects to each. That of the peers is also their CA, so it stays. */
    public void renewCertificate() throws IOException, InterruptedException {
        Path folder = members.folder().resolve(CLIENT_TLS);
        Files.delete(new AutoCertificate(folder).certificate());
        Servers.sharedCertificate(folder);
        TimeUnit.SECONDS.sleep(2); // members look for new files once a second
        members.awaitReady();
    }

    Crowd newCrowd() {
        return new Crowd(tls);
    }

    /** Turns auth on, with a user who may read and write the keys of the crowd. */
    void enableAuth() {
        if (authEnabled) {
            return;
        }
        for (String name : List.of(ROOT, Requests.USER)) {
            call(
                    AuthGrpc.getUserAddMethod(),
                    AuthUserAddRequest.newBuilder()
                            .setName(name)
                            .setPassword(name)
                            .build());
            call(
                    AuthGrpc.getRoleAddMethod(),
                    AuthRoleAddRequest.newBuilder().setName(name).build());
            call(
                    AuthGrpc.getUserGrantRoleMethod(),
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser(name)
                            .setRole(name)
                            .build());
        }
        var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(Requests.USER);
        grant.getPermBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(Requests.bytes(Requests.HOME))
                .setRangeEnd(Requests.endOf(Requests.HOME));
        call(AuthGrpc.getRoleGrantPermissionMethod(), grant.build());
        call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
        authEnabled = true;
    }

    /** Returns the leader's number, from 0. */
    public int leader() {
        List<String> endpoints = members.endpoints();
        return Wait.poll(
                        Connection.DEADLINE,
                        POLL_MILLIS,
                        () -> endpoints.stream().filter(this::leads).findAny(),
                        Optional::isPresent)
                .map(endpoints::indexOf)
                .orElseThrow(() -> new LoadFailedException("no member says that it leads"));
    }

    private boolean leads(String endpoint) {
        try {
            StatusResponse status =
                    call(endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
            return status.getLeader() == status.getHeader().getMemberId();
        } catch (LoadFailedException e) {
            return false;
        }
    }

    /** @throws LoadFailedException if the call fails */
    <Q extends Message, A> A call(MethodDescriptor<Q, A> method, Q request) {
        return call(members.endpoints().get(0), method, request);
    }

    public <Q extends Message, A> A call(String endpoint, MethodDescriptor<Q, A> method, Q request) {
        Connection connection = admin.await(() -> admin.connect(endpoint));
        CompletableFuture<String> noToken = CompletableFuture.completedFuture("");
        return admin.await(() -> (authEnabled ? Requests.logIn(connection, ROOT) : noToken)
                .thenCompose(token -> connection.withToken(token).call(method, request))
                .whenComplete((response, failure) -> connection.close()));
    }

    /** Returns how many members have logged that they ran out of memory. Such a member may still run. */
    int outOfMemory() throws IOException {
        int count = 0;
        for (Path log : logs()) {
            try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
                count += lines.anyMatch(OUT_OF_MEMORY.asPredicate()) ? 1 : 0;
            }
        }
        return count;
    }

    public void copyLogsTo(Path folder) throws IOException {
        for (Path log : logs()) {
            Files.copy(log, folder.resolve(log.getFileName()));
        }
    }

    private List<Path> logs() {
        return IntStream.rangeClosed(1, size)
                .mapToObj(member -> members.folder().resolve("n" + member + ".log"))
                .toList();
    }

    @Override
    public void close() {
        admin.close();
        members.close();
    }

    private final class Servers implements LoopbackCluster.Servers {
        @Override
        public String label() {
            return system.label();
        }

        @Override
        public int members() {
            return size;
        }

        @Override
        public List<String> command(ServerKind.Launch launch) {
            List<String> command = new ArrayList<>(system.command(launch));
            command.add(BCRYPT_COST);
            if (tls != null) {
                AutoCertificate files = sharedCertificate(launch.dataFolder().resolveSibling("tls"));
                AutoCertificate clientFiles =
                        sharedCertificate(launch.dataFolder().resolveSibling(CLIENT_TLS));
                command.replaceAll(word -> word.replace("http://", "https://"));
                command.addAll(List.of(
                        "--cert-file=" + clientFiles.certificate(),
                        "--key-file=" + clientFiles.key(),
                        "--peer-cert-file=" + files.certificate(),
                        "--peer-key-file=" + files.key(),
                        "--peer-trusted-ca-file=" + files.certificate()));
            }
            return command;
        }

        private static AutoCertificate sharedCertificate(Path folder) {
            AutoCertificate files = new AutoCertificate(folder);
            try {
                files.ensure(List.of("127.0.0.1", "localhost"), Duration.ofDays(1), Instant.now());
                return files;
            } catch (IOException e) {
                throw new LoadFailedException(ExceptionMessages.of(e));
            }
        }

        @Override
        public boolean answers(String endpoint) {
            try {
                return call(endpoint, KVGrpc.getRangeMethod(), Requests.get(Requests.HOME))
                        .hasHeader();
            } catch (LoadFailedException e) {
                return false;
            }
        }
    }
}
