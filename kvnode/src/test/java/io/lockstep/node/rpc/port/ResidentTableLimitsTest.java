package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.auth.UserAddOptions;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A large member takes the calls, and none of its writes finishes. Another member has a heap of 1 MiB. */
class ResidentTableLimitsTest {
    private static final String ADVICE =
            "give that member more memory, and restart it with -Xmx2m in LOCKSTEP_JVM_OPTIONS";

    private TestPort port;

    @BeforeEach
    void start() throws IOException {
        port = new TestPort();
        port.node.heaps =
                new MemberHeaps(port.node.heaps.own(), List.of(new MemberHeaps.Heap("tiny", 1 << 20, 8L << 30, true)));
        port.node.silent = true;
    }

    @AfterEach
    void stop() {
        port.node.unanswered.forEach(write -> write.completeExceptionally(new KvException.Failed(KvError.STOPPED)));
        port.close();
    }

    private void awaitProposals(int count) {
        await().until(() -> port.node.unanswered.size() == count);
    }

    @Test
    void leases_withThoseInFlight_areLimitedByTheSmallestMember() {
        port.node.leaseCount = 2_046;
        LeaseGrantRequest grant = LeaseGrantRequest.getDefaultInstance();
        LeaseGrpc.newFutureStub(port.channel()).leaseGrant(grant);
        awaitProposals(1);

        assertThatThrownBy(() -> LeaseGrpc.newBlockingStub(port.channel()).leaseGrant(grant))
                .hasMessageContainingAll("there are 2047, and member tiny with its heap of 1 MiB holds 2048", ADVICE);
    }

    @Test
    void roles_withThoseInFlight_areLimitedByTheSmallestMember_untilTheWriteFails() {
        AuthRoleAddRequest add =
                AuthRoleAddRequest.newBuilder().setName("r".repeat(15_000)).build();
        var first = AuthGrpc.newFutureStub(port.channel()).roleAdd(add);
        awaitProposals(1);

        assertThatThrownBy(() -> AuthGrpc.newBlockingStub(port.channel()).roleAdd(add))
                .hasMessageContainingAll(KvError.TOO_MANY_USERS.text(), "member tiny", ADVICE);

        port.node.unanswered.forEach(write -> write.completeExceptionally(new KvException.Failed(KvError.TIMEOUT)));
        await().until(first::isDone);
        AuthGrpc.newFutureStub(port.channel()).roleAdd(add);
        awaitProposals(2);
    }

    @Test
    void userOptions_withUnknownFields_areProposedWithoutThem() throws IOException {
        UserAddOptions options = UserAddOptions.parseFrom(new byte[] {8, 1, 80, 7});
        AuthGrpc.newFutureStub(port.channel())
                .userAdd(AuthUserAddRequest.newBuilder()
                        .setName("u")
                        .setOptions(options)
                        .build());
        awaitProposals(1);

        assertThat(port.node.proposed)
                .extracting(command -> command.getUserAdd().getOptions())
                .containsExactly(UserAddOptions.newBuilder().setNoPassword(true).build());
    }

    @Test
    void alarms_atTheirLimit_canOnlyBeDisarmed() {
        port.node.alarms = Collections.nCopies(1_000, AlarmMember.getDefaultInstance());
        AlarmRequest.Builder alarm =
                AlarmRequest.newBuilder().setAlarm(AlarmType.NOSPACE).setAction(AlarmRequest.AlarmAction.ACTIVATE);

        assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(port.channel()).alarm(alarm.build()))
                .hasMessageContaining(KvError.TOO_MANY_ALARMS.text());
        MaintenanceGrpc.newFutureStub(port.channel())
                .alarm(alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE).build());
        awaitProposals(1);
    }

    @Test
    void peerUrl_longerThanAnyHostName_isRejected() {
        MemberAddRequest add = MemberAddRequest.newBuilder()
                .addPeerURLs("http://" + "h".repeat(2_000) + ":2380")
                .build();

        assertThatThrownBy(() -> ClusterGrpc.newBlockingStub(port.channel()).memberAdd(add))
                .hasMessageContaining("a URL has 2012 characters");
    }
}
