package io.lockstep.node.rpc.call;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.grpc.InternalMetadata;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.proto.history.RevisionAtRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The rest of it is tested over the wire; grpc-java's client sends no metadata that is not ASCII. */
class CallAdmissionChecksTest {
    @AutoClose
    private final FakeNode node = new FakeNode();

    private boolean isElectionOverdue = true;
    private final CallAdmissionChecks admission = new CallAdmissionChecks(node.services(), () -> isElectionOverdue);

    @Test
    void clientApiVersion_notText_isRefusedBeforeTheLeaderIsAskedFor() {
        node.leader = 0;
        Caller caller = received("client-api-version", new byte[] {'3', (byte) 0xff}, "hasleader", bytes("true"));

        assertThatThrownBy(() -> admission.checkUnary(PutRequest.getDefaultInstance(), caller))
                .hasMessage("etcdserver: invalid client api version");
    }

    @Test
    void streamOrCallOfGo_thatRequiresALeader_isRefusedOnlyOnceTheElectionIsOverdue() {
        node.leader = 0;
        Caller ofGo = received("client-api-version", bytes("3.7.5"), "hasleader", bytes("true"));
        Caller ofOthers = received("hasleader", bytes("true"));
        List<ThrowingCallable> calls = List.of(
                () -> admission.checkStream("etcdserverpb.Watch/Watch", ofOthers),
                () -> admission.checkStream("etcdserverpb.Lease/LeaseKeepAlive", ofOthers),
                () -> admission.checkUnary(PutRequest.getDefaultInstance(), ofGo));
        calls.forEach(each -> assertThatThrownBy(each).hasMessage("etcdserver: no leader"));

        isElectionOverdue = false;

        calls.forEach(each -> assertThatCode(each).doesNotThrowAnyException());
        RangeRequest stale = RangeRequest.newBuilder().setSerializable(true).build();
        assertThatThrownBy(() -> admission.checkUnary(stale, ofGo)).hasMessage("etcdserver: no leader");
        assertThatThrownBy(() -> admission.checkUnary(PutRequest.getDefaultInstance(), ofOthers))
                .hasMessage("etcdserver: no leader");
    }

    @Test
    void learner_isRefusedBeforeMetadataIsLookedAt() {
        node.learner = true;
        Caller caller = received("client-api-version", new byte[] {(byte) 0xff});

        assertThatThrownBy(() -> admission.checkUnary(PutRequest.getDefaultInstance(), caller))
                .hasMessage("etcdserver: rpc not supported for learner");
    }

    @Test
    void learner_admitsTheLaterCallsOfAStaleCommand() {
        node.learner = true;
        for (Message request : List.of(
                RangeRequest.newBuilder().setRevision(1).setMinRevision(1).build(),
                LeaseTimeToLiveRequest.newBuilder().setMinRevision(1).build(),
                RevisionAtRequest.newBuilder().setSerializable(true).build())) {
            admission.checkUnary(request, Caller.LOCAL);
            assertThatThrownBy(() -> admission.checkUnary(request.getDefaultInstanceForType(), Caller.LOCAL))
                    .hasMessageContaining("learner");
        }
    }

    @Test
    void clientApiVersion_text_isTaken() {
        Caller caller = received("client-api-version", bytes("3.5.30"));

        assertThatCode(() -> admission.checkUnary(PutRequest.getDefaultInstance(), caller))
                .doesNotThrowAnyException();
    }

    /** As it comes off the wire: names and values in turn. */
    private Caller received(Object... namesAndValues) {
        byte[][] raw = new byte[namesAndValues.length][];
        for (int i = 0; i < raw.length; i++) {
            raw[i] = namesAndValues[i] instanceof byte[] value ? value : bytes((String) namesAndValues[i]);
        }
        return admission.identify(Caller.LOCAL, InternalMetadata.newMetadata(raw));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
