package io.lockstep.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lockstep.client.internal.call.AttemptFailure.Effect;
import io.lockstep.client.internal.call.AttemptFailure.Retry;
import io.lockstep.node.error.KvError;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class AttemptFailureTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # code            | text                                                                  | effect   | retry
        UNAVAILABLE       | etcdserver: no leader                                                 | DEFINITE | NEXT_ENDPOINT
        UNKNOWN           | etcdserver: too many requests                                         | DEFINITE | AFTER_BACKOFF
        UNKNOWN           | etcdserver: re-configuration failed due to not enough started members | DEFINITE | NEVER
        FAILED_PRECONDITION | etcdserver: rpc not supported for learner                           | DEFINITE | NEXT_ENDPOINT
        UNAVAILABLE       | etcdserver: rpc not supported for learner                             | DEFINITE | NEXT_ENDPOINT
        UNAVAILABLE       | lockstep: voters change one at a time, and one is still joining       | DEFINITE | NEXT_ENDPOINT
        INVALID_ARGUMENT  | etcdserver: request is too large                                      | DEFINITE | NEVER
        INVALID_ARGUMENT  | etcdserver: duplicate key given in txn request                        | DEFINITE | NEVER
        OUT_OF_RANGE      | etcdserver: mvcc: required revision has been compacted                | DEFINITE | NEVER
        NOT_FOUND         | etcdserver: requested lease not found                                 | DEFINITE | NEVER
        PERMISSION_DENIED | etcdserver: permission denied                                         | DEFINITE | NEVER
        UNAUTHENTICATED   | etcdserver: invalid auth token                                        | DEFINITE | NEVER
        DATA_LOSS         | etcdserver: corrupt cluster                                           | DEFINITE | NEVER
        RESOURCE_EXHAUSTED | grpc: received message larger than max (3 vs. 2)                     | DEFINITE | NEVER
        RESOURCE_EXHAUSTED | gRPC message exceeds maximum size 2097152: 3000000                   | DEFINITE | NEVER
        UNIMPLEMENTED     | unknown service etcdserverpb.KV                                       | DEFINITE | NEVER
        RESOURCE_EXHAUSTED | grpc: trying to send message larger than max (3 vs. 2)               | UNKNOWN  | NEVER
        RESOURCE_EXHAUSTED | etcdserver: mvcc: database space exceeded                            | UNKNOWN  | NEVER
        UNAVAILABLE       | etcdserver: leader changed                                            | UNKNOWN  | NEVER
        UNAVAILABLE       | etcdserver: server stopped                                            | UNKNOWN  | NEVER
        UNAVAILABLE       | etcdserver: request timed out                                         | UNKNOWN  | NEVER
        UNAVAILABLE       | etcdserver: request timed out, possibly due to previous leader failure | UNKNOWN | NEVER
        UNAVAILABLE       | etcdserver: request timed out, possibly due to connection lost        | UNKNOWN  | NEVER
        UNAVAILABLE       | Network closed for unknown reason                                     | UNKNOWN  | NEVER
        UNAVAILABLE       | io exception                                                          | UNKNOWN  | NEVER
        DEADLINE_EXCEEDED | deadline exceeded after 1.9s                                          | UNKNOWN  | NEVER
        CANCELLED         | etcdserver: request canceled                                          | UNKNOWN  | NEVER
        INTERNAL          | RST_STREAM closed stream. HTTP/2 error code: INTERNAL_ERROR           | UNKNOWN  | NEVER
        ABORTED           | whatever                                                              | UNKNOWN  | NEVER
        DATA_LOSS         | whatever                                                              | UNKNOWN  | NEVER
        UNKNOWN           | raft proposal dropped                                                 | UNKNOWN  | NEVER
        """)
    void write_handedToAConnection_isJudgedByCodeAndText(Status.Code code, String text, Effect effect, Retry retry) {
        AttemptFailure failure = AttemptFailure.of(code.toStatus().withDescription(text), true, true);

        assertThat(failure.effect()).isEqualTo(effect);
        assertThat(failure.retry()).isEqualTo(retry);
    }

    @Test
    void connection_thatClosesJustBeforeItIsWrittenTo_isLostLikeAnyOther() {
        Status closed = Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());

        assertThat(AttemptFailure.of(closed, false, true).retry()).isEqualTo(Retry.NEXT_ENDPOINT);
        assertThat(AttemptFailure.of(closed, true, false).retry()).isEqualTo(Retry.NEXT_ENDPOINT);
        assertThat(AttemptFailure.of(closed, true, true).effect()).isEqualTo(Effect.UNKNOWN);
        assertThat(AttemptFailure.of(closed, true, true).code()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @ParameterizedTest
    @EnumSource(
            value = KvError.class,
            names = {"SITE_FOLLOWS", "SITE_SUPERSEDED", "SOURCE_UNREACHABLE"})
    void write_refusedByAStandby_isDefiniteAndGoesToTheNextEndpoint(KvError refusal) {
        Status status = Status.fromCodeValue(refusal.code().number())
                .withDescription(refusal.text() + ": http://10.0.0.1:2379");
        AttemptFailure failure = AttemptFailure.of(status, true, true);

        assertThat(AttemptFailure.isStandbyRefusal(failure.text())).isTrue();
        assertThat(failure.effect()).isEqualTo(Effect.DEFINITE);
        assertThat(failure.retry()).isEqualTo(Retry.NEXT_ENDPOINT);
    }

    @ParameterizedTest
    @EnumSource(value = Status.Code.class, mode = EnumSource.Mode.EXCLUDE, names = "OK")
    void write_withUnknownEffect_isNeverTriedAgain(Status.Code code) {
        AttemptFailure failure = AttemptFailure.of(code.toStatus().withDescription("whatever"), true, true);

        assertThat(failure.effect() == Effect.UNKNOWN && failure.retry() != Retry.NEVER)
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(value = Status.Code.class, mode = EnumSource.Mode.EXCLUDE, names = "OK")
    void write_neverHandedToAConnection_isDefinite(Status.Code code) {
        assertThat(AttemptFailure.of(code.toStatus(), true, false).effect()).isEqualTo(Effect.DEFINITE);
    }

    @Test
    void read_whateverHappens_isDefinite() {
        assertThat(Arrays.stream(Status.Code.values()).filter(code -> code != Status.Code.OK))
                .allSatisfy(code -> assertThat(
                                AttemptFailure.of(code.toStatus(), false, true).effect())
                        .isEqualTo(Effect.DEFINITE));
    }

    @Test
    void message_ofGrpcWithItsPipeline_isOneLine() {
        Status status = Status.UNAVAILABLE
                .withDescription("io exception\nChannel Pipeline: [a, b]")
                .withCause(new java.net.ConnectException("Connection refused: localhost/127.0.0.1:1"));

        assertThat(AttemptFailure.of(status, false, false).text())
                .isEqualTo("Connection refused: localhost/127.0.0.1:1");
    }
}
