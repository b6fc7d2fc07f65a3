package io.lockstep.node.compat;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleGetRequest;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthRoleListRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserChangePasswordRequest;
import io.lockstep.api.AuthUserDeleteRequest;
import io.lockstep.api.AuthUserGetRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.AuthUserListRequest;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.UserAddOptions;
import io.lockstep.api.mvcc.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Writes data with every feature that a restore must keep, and describes all that a client can learn about it. */
final class EtcdSample {
    private static final long DAY_SECONDS = 86_400;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Channel anonymous;
    private Channel channel;

    EtcdSample(Channel channel) {
        this.anonymous = channel;
        this.channel = channel;
    }

    /** History on both sides of a compaction, leases, and users. Turns auth on. */
    void writeFirstPart() {
        grant(1);
        grant(2);
        grant(-3);
        for (int i = 0; i < 5; i++) {
            put("counter", "early " + i, 0);
        }
        put("old", "only before the compaction", 0);
        put("gone", "soon", 0);
        delete("gone");
        long compact = kv().txn(TxnRequest.newBuilder()
                        .addSuccess(putOp("z", "first"))
                        .addSuccess(putOp("a", "second"))
                        .build())
                .getHeader()
                .getRevision();
        for (int i = 0; i < 35; i++) {
            put("counter", "late " + i, 0);
        }
        put("large", "0123456789".repeat(1000), 0);
        put("empty", "", 0);
        put("odd\0key", "\0\u00e9", 0);
        put("leased/a", "1", 1);
        put("leased/b", "2", 1);
        put("leased/b", "moved", 2);
        put("leased/c", "3", 2);
        delete("old");
        put("old", "again", 0);
        kv().compact(CompactionRequest.newBuilder()
                .setRevision(compact)
                .setPhysical(true)
                .build());
        addUser("root", "root");
        addUser("reader", "readers");
        auth().userAdd(AuthUserAddRequest.newBuilder()
                .setName("certificate")
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build());
        auth().authEnable(AuthEnableRequest.getDefaultInstance());
        logIn("root");
    }

    /** A request of each kind, and some that etcd rejects only after they are in its log. */
    void writeSecondPart() {
        put("counter", "second part", 0);
        grant(4);
        put("leased/d", "4", 4);
        leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(2).build());
        assertThatThrownBy(() -> put("rejected", "no such lease", 2)).hasMessageContaining("lease not found");
        kv().txn(TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(text("counter")).setVersion(1))
                .addSuccess(putOp("branch", "success"))
                .addFailure(putOp("branch", "failure"))
                .build());
        delete("z");
        kv().compact(CompactionRequest.newBuilder()
                .setRevision(20)
                .setPhysical(true)
                .build());
        addUser("latecomer", "late");
        auth().userDelete(AuthUserDeleteRequest.newBuilder()
                .setName("certificate")
                .build());
        auth().userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                .setName("latecomer")
                .setPassword("changed")
                .build());
        logIn("reader");
        assertThatThrownBy(() -> put("rejected", "no permission", 0)).hasMessageContaining("permission denied");
        logIn("root");
        alarm(AlarmRequest.AlarmAction.ACTIVATE);
        alarm(AlarmRequest.AlarmAction.GET);
        assertThatThrownBy(() -> put("rejected", "no space", 0)).hasMessageContaining("space exceeded");
        alarm(AlarmRequest.AlarmAction.DEACTIVATE);
        put("last", "acknowledged", 0);
    }

    private void alarm(AlarmRequest.AlarmAction action) {
        MaintenanceGrpc.newBlockingStub(channel)
                .alarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setMemberID(1)
                        .setAlarm(AlarmType.NOSPACE)
                        .build());
    }

    private void addUser(String name, String role) {
        auth().userAdd(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(name + "'s secret")
                .build());
        auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
        auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(Permission.newBuilder().setKey(text("leased/")).setRangeEnd(text("leased0")))
                .build());
        auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(name)
                .setRole(role)
                .build());
    }

    /** Later calls are this user's. */
    EtcdSample logIn(String user) {
        return logIn(user, user + "'s secret");
    }

    EtcdSample logIn(String user, String password) {
        channel = anonymous;
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth().authenticate(AuthenticateRequest.newBuilder()
                                .setName(user)
                                .setPassword(password)
                                .build())
                        .getToken());
        channel = ClientInterceptors.intercept(anonymous, MetadataUtils.newAttachHeadersInterceptor(headers));
        return this;
    }

    Channel channel() {
        return channel;
    }

    /** All keys at each revision, the events that a watch gets, leases, users and roles. Logs in as root. */
    List<String> describe() {
        logIn("root");
        List<String> lines = new ArrayList<>();
        long newest = all(0).getHeader().getRevision();
        long compact = 1;
        for (long revision = 1; revision <= newest; revision++) {
            try {
                RangeResponse keys = all(revision);
                lines.add("revision " + revision + " has " + keys.getCount() + " keys");
                keys.getKvsList().forEach(kv -> lines.add(line(kv)));
            } catch (StatusRuntimeException e) {
                assertThat(e).hasMessageContaining("compacted");
                compact = revision + 1;
            }
        }
        describeEvents(compact, newest, lines);
        describeLeases(lines);
        for (String user :
                auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
            lines.add("user " + user + " "
                    + auth().userGet(AuthUserGetRequest.newBuilder()
                                    .setName(user)
                                    .build())
                            .getRolesList());
        }
        for (String role :
                auth().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
            // etcd answers for the role root by rule, and its releases differ in that.
            if (!role.equals("root")) {
                auth().roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build())
                        .getPermList()
                        .forEach(permission -> lines.add("role " + role + " " + line(permission)));
            }
        }
        return lines;
    }

    private void describeEvents(long from, long to, List<String> lines) {
        BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        StreamObserver<WatchRequest> watch = WatchGrpc.newStub(channel).watch(new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                responses.add(response);
            }

            @Override
            public void onError(Throwable error) {}

            @Override
            public void onCompleted() {}
        });
        watch.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ZERO)
                        .setRangeEnd(ZERO)
                        .setStartRevision(from)
                        .setPrevKv(true))
                .build());
        for (long seen = 0; seen < to; ) {
            WatchResponse response = Uninterruptibles.takeUninterruptibly(responses);
            assertThat(response.getCanceled()).isFalse();
            for (Event event : response.getEventsList()) {
                lines.add("event " + line(event));
                seen = event.getKv().getModRevision();
            }
        }
        watch.onError(Status.CANCELLED.asException());
    }

    private void describeLeases(List<String> lines) {
        leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                .map(lease -> leases().leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                        .setID(lease.getID())
                        .setKeys(true)
                        .build()))
                .sorted(Comparator.comparingLong(LeaseTimeToLiveResponse::getID))
                .forEach(lease -> lines.add("lease " + lease.getID() + " of " + lease.getGrantedTTL() + " s "
                        + lease.getKeysList().stream()
                                .map(ByteString::toStringUtf8)
                                .sorted()
                                .toList()));
    }

    private static String line(Message message) {
        return TextFormat.printer().printToString(message).replace('\n', ' ');
    }

    RangeResponse all(long revision) {
        return kv().range(RangeRequest.newBuilder()
                .setKey(ZERO)
                .setRangeEnd(ZERO)
                .setRevision(revision)
                .build());
    }

    long put(String key, String value, long lease) {
        return kv().put(putOp(key, value).getRequestPutBuilder().setLease(lease).build())
                .getHeader()
                .getRevision();
    }

    private static RequestOp.Builder putOp(String key, String value) {
        return RequestOp.newBuilder().setRequestPut(putRequest(text(key), text(value)));
    }

    private void delete(String key) {
        kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(text(key)).build());
    }

    private void grant(long id) {
        leases().leaseGrant(LeaseGrantRequest.newBuilder()
                .setID(id)
                .setTTL(DAY_SECONDS + id)
                .build());
    }

    static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    private AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
    }
}
