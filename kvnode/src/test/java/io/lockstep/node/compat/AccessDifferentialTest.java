package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthenticateResponse;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every method of the API, called with auth on by nobody, by one whose token is wrong, by a user without a role, by one who
 * may read one key, by one who may write it, and by root: who is let in, and who hears what, is as on a real etcd.
 */
@Tag("full")
class AccessDifferentialTest {
    private static final Map<String, MethodDescriptor<?, ?>> METHODS = Stream.of(
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor())
            .map(ServiceDescriptor::getMethods)
            .flatMap(methods -> methods.stream())
            .collect(Collectors.toMap(MethodDescriptor::getBareMethodName, Function.identity()));

    /** "k" and what is below it: one may write there, another read. */
    private static final String USERS = """
        UserAdd              name: "root" password: "root"
        UserAdd              name: "writer" password: "writer"
        UserAdd              name: "reader" password: "reader"
        UserAdd              name: "idle" password: "idle"
        RoleAdd              name: "root"
        RoleAdd              name: "w"
        RoleAdd              name: "r"
        RoleGrantPermission  name: "w" perm { permType: READWRITE key: "k" }
        RoleGrantPermission  name: "w" perm { permType: READWRITE key: "k/" range_end: "k0" }
        RoleGrantPermission  name: "r" perm { permType: READ key: "k" }
        RoleGrantPermission  name: "r" perm { permType: READ key: "k/" range_end: "k0" }
        RoleGrantPermission  name: "r" perm { permType: READ key: "led/" range_end: "led0" }
        UserGrantRole        user: "root" role: "root"
        UserGrantRole        user: "writer" role: "w"
        UserGrantRole        user: "reader" role: "r"
        AuthEnable
        """;

    /** By root, before each caller: "k" is on lease 7, another key on lease 8, none on lease 9. */
    private static final String LEASES = """
        LeaseRevoke          ID: 7
        LeaseRevoke          ID: 8
        LeaseRevoke          ID: 9
        LeaseGrant           ID: 7 TTL: 1000
        LeaseGrant           ID: 8 TTL: 1000
        LeaseGrant           ID: 9 TTL: 1000
        Put                  key: "k" lease: 7
        Put                  key: "other" lease: 8
        Put                  key: "led/1"
        """;

    private static final String CALLS = """
        Range                key: "k"
        Range                key: "k" serializable: true
        Range                key: "other"
        RangeStream          key: "k"
        RangeStream          key: "other"
        Txn
        Txn                  success { request_range { key: "k" } }
        Txn                  success { request_range { key: "k" serializable: true } }
        Txn                  success { request_put { key: "k" lease: 7 } }
        Txn                  success { request_put { key: "k" lease: 8 } }
        Put                  key: "k" lease: 7
        Put                  key: "k" lease: 8
        Put                  key: "k" ignore_lease: true
        Put                  key: "k" ignore_value: true lease: 7
        Put                  key: "other" lease: 8
        DeleteRange          key: "k/none"
        DeleteRange          key: "none"
        Compact              revision: 1
        Watch                create_request { key: "k" }
        Watch                create_request { key: "other" }
        LeaseKeepAlive       ID: 7
        LeaseKeepAlive       ID: 8
        LeaseKeepAlive       ID: 9
        LeaseKeepAlive       ID: 10
        LeaseTimeToLive      ID: 8
        LeaseTimeToLive      ID: 7 keys: true
        LeaseTimeToLive      ID: 8 keys: true
        LeaseTimeToLive      ID: 10 keys: true
        LeaseLeases
        LeaseGrant           ID: 7 TTL: 1000
        Lock                 name: "k" lease: 7
        Leader               name: "k"
        Observe              name: "led"
        Unlock               key: "k/7"
        Leader               name: "k"
        Lock                 name: "k" lease: 8
        Unlock               key: "k/8"
        Lock                 name: "other" lease: 9
        Unlock               key: "other/9"
        Lock                 name: "other"
        Campaign             name: "k" lease: 8
        Unlock               key: "k/8"
        Campaign             name: "k" lease: 9
        Proclaim             leader { name: "k" key: "k/9" rev: 1 lease: 9 }
        Proclaim             leader { name: "k" key: "k/9" rev: 1 lease: 8 }
        Resign               leader { name: "k" key: "k/9" rev: 1 lease: 9 }
        LeaseRevoke          ID: 9
        LeaseRevoke          ID: 8
        LeaseRevoke          ID: 10
        LeaseLeases
        LeaseRevoke          ID: 7
        MemberList
        MemberRemove         ID: 1
        MemberPromote        ID: 1
        MemberUpdate         ID: 1 peerURLs: "http://127.0.0.1:1"
        Alarm
        Alarm                action: DEACTIVATE alarm: NOSPACE
        Status
        Defragment
        Hash
        HashKV
        Snapshot
        MoveLeader           targetID: 1
        Downgrade            action: CANCEL
        Authenticate         name: "writer" password: "wrong"
        Authenticate         name: "writer"
        Authenticate         name: "unknown" password: "x"
        Authenticate
        AuthStatus
        UserGet              name: "writer"
        UserGet              name: "unknown"
        UserList
        UserAdd              name: "x" password: "x"
        Authenticate         name: "x" password: "x"
        UserChangePassword   name: "x"
        Authenticate         name: "x"
        Authenticate         name: "x" password: "x"
        UserChangePassword   name: "x" password: "y"
        Authenticate         name: "x" password: "y"
        UserGrantRole        user: "x" role: "w"
        UserRevokeRole       name: "x" role: "w"
        UserDelete           name: "x"
        Authenticate         name: "x" password: "y"
        UserAdd              name: "x"
        Authenticate         name: "x"
        UserDelete           name: "x"
        UserAdd              name: "x" options { no_password: true }
        Authenticate         name: "x"
        UserChangePassword   name: "x" password: "y"
        Authenticate         name: "x" password: "y"
        UserDelete           name: "x"
        RoleGet              role: "w"
        RoleGet              role: "none"
        RoleList
        RoleAdd              name: "x"
        RoleGrantPermission  name: "x" perm { key: "k" }
        RoleRevokePermission role: "x" key: "k"
        RoleDelete           role: "x"
        MemberAdd            peerURLs: "http://127.0.0.1:1" isLearner: true
        AuthEnable
        AuthDisable
        """;

    @Test
    void script_hasEveryMethodOfTheApi() {
        Set<String> called = CALLS.lines().map(line -> line.split(" ", 2)[0]).collect(Collectors.toSet());
        assertThat(called).isEqualTo(METHODS.keySet());
    }

    /** What etcd says, and what Lockstep says instead on purpose: see docs/internals/etcd-corner-cases.md. */
    private static boolean isMeant(String line, String caller, String etcd, String lockstep) {
        return switch (line.split(" ", 2)[0]) {
            // Ours ends with the reason, where etcd's stream ends as if all were well.
            case "Observe" -> etcd.equals("OK \"\"") && !lockstep.equals("answered");
            case "AuthStatus" -> lockstep.equals("answered");
            case "Status" -> etcd.contains("permission denied") && lockstep.equals("answered");
            case "Defragment", "Hash", "HashKV", "Snapshot" ->
                etcd.startsWith("UNKNOWN \"auth: ") && lockstep.endsWith(etcd.substring("UNKNOWN \"auth: ".length()));
            case "Txn" -> line.equals("Txn") && caller.isEmpty() && lockstep.contains("user name is empty");
            // Of a user who was added with an empty password, or without one.
            case "Authenticate" ->
                (etcd.equals("answered") || etcd.contains("no password user"))
                        && lockstep.contains("authentication failed, invalid user ID or password");
            default -> false;
        };
    }

    @Test
    void everyMethod_calledByAnybody_isAnsweredAsByEtcd() throws Exception {
        Path etcd = Servers.etcdOrSkip();
        AuthSettings defaults = AuthSettings.DEFAULT;
        try (Server oracle = EtcdServer.start(etcd);
                EmbeddedCluster subject = EmbeddedCluster.builder(1)
                        .auth(new AuthSettings(defaults.tokens(), defaults.tokenIdle(), 4, false))
                        .start();
                AuthCalls oracleCalls = new AuthCalls(oracle.endpoint());
                AuthCalls subjectCalls =
                        new AuthCalls(URI.create(subject.endpoint(0)).getAuthority())) {
            CompletableFuture<List<Outcome>> expected =
                    CompletableFuture.supplyAsync(() -> outcomes(oracleCalls, CALLS));
            List<Outcome> actual = outcomes(subjectCalls, CALLS);
            List<String> differences = new ArrayList<>();
            for (int i = 0; i < actual.size(); i++) {
                Outcome ours = actual.get(i);
                String theirs = expected.join().get(i).response();
                if (!ours.response().equals(theirs) && !isMeant(ours.line(), ours.caller(), theirs, ours.response())) {
                    differences.add("as \"" + ours.caller() + "\": " + ours.line() + "\n  etcd:     " + theirs
                            + "\n  Lockstep: " + ours.response());
                }
            }
            assertThat(differences).isEmpty();
        }
    }

    private record Outcome(String caller, String line, String response) {}

    private static List<Outcome> outcomes(AuthCalls server, String calls) {
        USERS.lines()
                .forEach(line -> assertThat(outcome(server, "", line)).as(line).isEqualTo("answered"));
        for (String user : List.of("writer", "reader", "idle", "root")) {
            Response.Given in = (Response.Given)
                    response(server, "", "Authenticate name: \"" + user + "\" password: \"" + user + "\"");
            server.keepToken(user, ((AuthenticateResponse) in.message()).getToken());
        }
        List<Outcome> all = new ArrayList<>();
        for (String caller : List.of("", "stranger", "idle", "reader", "writer", "root")) {
            LEASES.lines().forEach(line -> outcome(server, "root", line));
            calls.lines().forEach(line -> all.add(new Outcome(caller, line, outcome(server, caller, line))));
        }
        return all;
    }

    private static String outcome(AuthCalls server, String caller, String line) {
        Response response = response(server, caller, line);
        if (!(response instanceof Response.Given given)) {
            return response.toString();
        }
        if (given.message() instanceof WatchResponse watch && watch.getCanceled()) {
            return watch.getCancelReason();
        }
        return given.message() instanceof LeaseKeepAliveResponse alive ? "TTL " + alive.getTTL() : "answered";
    }

    private static Response response(AuthCalls server, String caller, String line) {
        String[] parts = line.split(" ", 2);
        @SuppressWarnings("unchecked") // Of messages, as all methods here.
        MethodDescriptor<Message, Message> method = (MethodDescriptor<Message, Message>) METHODS.get(parts[0]);
        Message.Builder request = ((PrototypeMarshaller<Message>) method.getRequestMarshaller())
                .getMessagePrototype()
                .newBuilderForType();
        try {
            TextFormat.merge(parts.length < 2 ? "" : parts[1], request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(line, e);
        }
        return server.first(caller, method, request.build());
    }
}
