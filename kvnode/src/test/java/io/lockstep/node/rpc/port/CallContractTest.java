package io.lockstep.node.rpc.port;

import static io.lockstep.node.rpc.port.ContractEntrance.FAST_PATH;
import static io.lockstep.node.rpc.port.ContractEntrance.GRPC_JAVA;
import static io.lockstep.node.rpc.port.ContractEntrance.JSON_HTTP1;
import static io.lockstep.node.rpc.port.ContractEntrance.JSON_HTTP2;
import static io.lockstep.node.rpc.port.ContractEntrance.WEB_SOCKET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.EchoStream;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.rpc.port.ContractPort.Served;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

/** What a client and a service can rely on, whichever entrance a call takes. The cases see only the wire and the metrics. */
@Tag("full")
@Tag("core")
class CallContractTest {
    static final Set<ContractEntrance> UNARY = EnumSet.complementOf(EnumSet.of(WEB_SOCKET));
    static final Set<ContractEntrance> STREAMS = EnumSet.complementOf(EnumSet.of(FAST_PATH));

    /** Within the process, a message takes no network buffer, so neither its size nor its reader is limited. */
    static final Set<ContractEntrance> REMOTE_UNARY = EnumSet.of(FAST_PATH, GRPC_JAVA, JSON_HTTP1, JSON_HTTP2);

    private static final MethodDescriptor<PutRequest, PutResponse> PUT = KVGrpc.getPutMethod();
    private static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE =
            LeaseGrpc.getLeaseKeepAliveMethod();
    private static final PutResponse WRITTEN =
            PutResponse.newBuilder().setPrevKv(keyValue(1)).build();
    private static final ByteString TOO_LARGE = bytes(ContractPort.LIMITS.maxMessageBytes());
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(100);
    private static final Duration STOP_GRACE = Duration.ofSeconds(2);
    private static final int STOP_ATTEMPTS = 3;

    private ContractPort port;

    @BeforeEach
    void start() throws IOException {
        port = new ContractPort();
    }

    @AfterEach
    void stop() {
        port.close();
    }

    @ParameterizedTest
    @FieldSource("UNARY")
    void call_thatSucceeds_getsItsResponseAndIsCountedOnce(ContractEntrance entrance) throws Exception {
        ContractCall call = put(entrance);
        Served served = port.awaitServed();
        assertThat(served.request()).isEqualTo(putRequest(entrance));
        assertThat(port.metric("lockstep_open_calls ")).isOne();

        served.response().complete(WRITTEN);

        assertThat(call.awaitResponse()).isEqualTo(WRITTEN);
        assertCode(call.awaitEnd(), Code.OK);
        assertThat(port.awaitReleased()).containsExactly("OK");
    }

    @ParameterizedTest
    @FieldSource("UNARY")
    void call_thatFails_getsItsErrorAndIsCountedOnce(ContractEntrance entrance) throws Exception {
        ContractCall call = put(entrance);

        port.awaitServed().response().completeExceptionally(new KvException.Rejected(KvError.LEASE_NOT_FOUND));

        assertError(call.awaitEnd(), KvError.LEASE_NOT_FOUND);
        assertThat(port.awaitReleased()).containsExactly("NotFound");
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void stream_thatItsServiceEnds_getsItsResponsesAndIsCountedOnce(ContractEntrance entrance) throws Exception {
        ContractCall call = snapshot(entrance);
        assertThat(call.awaitResponse()).isEqualTo(ContractPort.BLOCK);
        assertThat(port.metric("lockstep_open_streams ")).isOne();

        port.snapshot.join().end();

        assertCode(call.awaitEnd(), Code.OK);
        assertThat(port.awaitReleased()).containsExactly("OK");
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC_JAVA", "JSON_HTTP1", "JSON_HTTP2", "IN_PROCESS"})
    void stream_thatItsClientHalfCloses_notifiesItsService(ContractEntrance entrance) throws Exception {
        ContractCall call = runningStream(entrance).sendLast(keepAlive(2));

        assertThat(call.awaitResponse()).isEqualTo(renewed(2));
        assertCode(call.awaitEnd(), Code.OK);
        assertStreamReleased("OK");
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void stream_thatFails_getsItsErrorAndIsCountedOnce(ContractEntrance entrance) throws Exception {
        ContractCall call = runningStream(entrance).send(keepAlive(EchoStream.UNLUCKY));

        assertError(call.awaitEnd(), KvError.LEASE_NOT_FOUND);
        assertStreamReleased("NotFound");
    }

    @ParameterizedTest
    @FieldSource("UNARY")
    void deadline_ofTheClient_reachesTheService(ContractEntrance entrance) throws Exception {
        port.open(entrance, PUT, Duration.ofMinutes(30)).sendLast(putRequest(entrance));

        assertThat(timeLeft(port.awaitServed()))
                .as("the service's time")
                .isBetween(Duration.ofMinutes(20), Duration.ofMinutes(30));
    }

    @ParameterizedTest
    @FieldSource("UNARY")
    void deadline_beyondTheNodesLimit_isCutToThatLimit(ContractEntrance entrance) throws Exception {
        port.open(entrance, PUT, Duration.ofHours(10)).sendLast(putRequest(entrance));

        assertThat(timeLeft(port.awaitServed())).isBetween(ContractPort.TIMEOUT.minusMinutes(10), ContractPort.TIMEOUT);
    }

    /** The service's own timeout races with gRPC's timer, which resets the stream. The call may also expire on arrival. */
    @ParameterizedTest
    @FieldSource("UNARY")
    void deadline_thatPasses_endsTheCall(ContractEntrance entrance) throws Exception {
        port.onServed = served -> CompletableFuture.delayedExecutor(
                        timeLeft(served).toNanos(), TimeUnit.NANOSECONDS)
                .execute(() -> served.response().completeExceptionally(new KvException.Unknown(KvError.TIMEOUT)));

        Status end = port.open(entrance, PUT, SHORT_TIMEOUT)
                .sendLast(putRequest(entrance))
                .awaitEnd();

        if (entrance.isJson()) {
            assertCode(end, Code.DEADLINE_EXCEEDED);
            assertThat(port.awaitReleased()).containsExactly("DeadlineExceeded");
        } else {
            assertCode(end, Code.DEADLINE_EXCEEDED, Code.UNAVAILABLE, Code.CANCELLED);
        }
        assertThat(port.awaitReleased()).isSubsetOf("DeadlineExceeded", "Unavailable", "Canceled");
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void deadline_thatPasses_endsTheStream(ContractEntrance entrance) throws Exception {
        ContractCall call = port.open(entrance, KEEP_ALIVE, SHORT_TIMEOUT);
        call.send(List.of(), false);

        assertCode(
                call.awaitEnd(),
                Code.DEADLINE_EXCEEDED,
                entrance == GRPC_JAVA ? Code.CANCELLED : Code.DEADLINE_EXCEEDED);
        assertThat(port.awaitReleased()).isSubsetOf("DeadlineExceeded", "Canceled");
    }

    @ParameterizedTest
    @FieldSource("UNARY")
    void call_thatIsCancelled_cancelsItsWork(ContractEntrance entrance) throws Exception {
        ContractCall call = put(entrance);
        Served served = port.awaitServed();

        call.cancel();

        await("the cancellation of the work").until(served.response()::isCancelled);
        assertThat(served.call().isCancelled()).isTrue();
        assertThat(port.awaitReleased()).containsExactly("Canceled");
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void stream_thatIsCancelled_endsForItsService(ContractEntrance entrance) throws Exception {
        runningStream(entrance).cancel();

        assertStreamReleased("Canceled");
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC_JAVA", "JSON_HTTP1", "JSON_HTTP2"})
    void call_withTooLargeARequest_isRefused(ContractEntrance entrance) throws Exception {
        ContractCall call = port.open(entrance, PUT)
                .sendLast(PutRequest.newBuilder().setKey(TOO_LARGE).build());

        assertCode(call.awaitEnd(), Code.RESOURCE_EXHAUSTED);
        assertThat(port.served).isEmpty();
        assertCountedAsTooLarge(entrance);
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC_JAVA", "JSON_HTTP1", "JSON_HTTP2", "WEB_SOCKET"})
    void stream_withTooLargeARequest_ends(ContractEntrance entrance) throws Exception {
        ContractCall call = port.open(entrance, WatchGrpc.getWatchMethod())
                .send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(TOO_LARGE))
                        .build());

        assertCode(call.awaitEnd(), Code.RESOURCE_EXHAUSTED);
        assertCountedAsTooLarge(entrance);
    }

    @ParameterizedTest
    @FieldSource("UNARY")
    void call_beyondTheLimitOfOpenCalls_isRefusedUntilOneEnds(ContractEntrance entrance) throws Exception {
        ContractCall first = put(entrance);
        Served served = port.awaitServed();

        ContractCall second = put(entrance);

        await().until(() -> port.metric("grpc_server_handled_total{") > 0 || !port.served.isEmpty());
        assertThat(port.served).as("a call beyond the limit at its service").isEmpty();
        assertError(second.awaitEnd(), KvError.TOO_MANY_REQUESTS);
        served.response().complete(WRITTEN);
        assertCode(first.awaitEnd(), Code.OK);
        assertThat(port.awaitReleased()).containsExactlyInAnyOrder("OK", "Unknown");
        put(entrance);
        port.awaitServed();
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void stream_beyondTheLimitOfOpenStreams_isRefusedBeforeItsBodyUntilOneEnds(ContractEntrance entrance)
            throws Exception {
        ContractCall first = runningStream(entrance);
        ContractCall second = port.open(entrance, KEEP_ALIVE);

        second.send(List.of(), false);

        assertError(second.awaitEnd(), KvError.TOO_MANY_REQUESTS);
        if (entrance == JSON_HTTP1) {
            assertAnnouncesClose(((ContractWireCall) second).awaitHead());
        }
        first.cancel();
        assertThat(port.awaitReleased()).containsExactlyInAnyOrder("Canceled", "Unknown");
        runningStream(entrance);
    }

    @ParameterizedTest
    @EnumSource(names = {"JSON_HTTP1", "JSON_HTTP2"})
    void call_thatAnnouncesTooLargeABody_isRefusedBeforeItsBody(ContractEntrance entrance) throws Exception {
        ContractWireCall call = (ContractWireCall) port.open(entrance, PUT);
        call.headers()
                .setInt("content-length", HttpLimits.of(ContractPort.LIMITS).maxBodyBytes() + 1);

        call.send(List.of(), false);

        assertThat(call.awaitHead().status().code()).isEqualTo(413);
        if (entrance == JSON_HTTP1) {
            assertAnnouncesClose(call.awaitHead());
        }
        port.awaitReleased();
    }

    /** JSON calls are admitted only when their body is complete. */
    @ParameterizedTest
    @EnumSource(names = {"GRPC_JAVA", "IN_PROCESS"})
    void call_beyondTheLimitOfOpenCalls_isRefusedBeforeItsBody(ContractEntrance entrance) throws Exception {
        put(entrance);
        port.awaitServed();
        ContractCall second = port.open(entrance, PUT);

        second.send(List.of(), false);

        assertError(second.awaitEnd(), KvError.TOO_MANY_REQUESTS);
    }

    @ParameterizedTest
    @EnumSource(names = {"FAST_PATH", "GRPC_JAVA", "JSON_HTTP2"})
    void call_beyondTheStreamsOfItsConnection_isRefusedAndTheOthersContinue(ContractEntrance entrance)
            throws Exception {
        Http2Headers headers = RawHttp2.headersOf(PUT);
        if (entrance.isJson()) {
            headers.path("/v3/kv/put").set("content-type", "application/json");
        }
        byte[] body = entrance.isJson() ? new byte[] {'{', '}'} : RawHttp2.framed(PutRequest.getDefaultInstance());
        try (RawHttp2 client = new RawHttp2(port.port, new Http2Settings())) {
            client.headers(1, headers);
            if (entrance == GRPC_JAVA) {
                client.data(1, new byte[0], false); // a second frame leaves the fast path
            }
            client.data(1, body, true).flush();
            Served served = port.awaitServed();

            String refused = Long.toString(Http2Error.REFUSED_STREAM.code());
            client.headers(3, headers).data(3, body, false);
            assertThat(client.answer(3).fields).containsEntry("reset", refused);
            client.data(3, new byte[0], true)
                    .acknowledgeSettings()
                    .headers(5, headers)
                    .data(5, body, true);
            assertThat(client.answer(5).fields).containsEntry("reset", refused);

            served.response().complete(WRITTEN);
            assertThat(client.answer(1).fields).containsEntry(":status", "200").doesNotContainKey("reset");
            assertThat(port.awaitReleased()).containsExactly("OK");
            client.headers(7, headers).data(7, body, true).flush();
            port.awaitServed().response().complete(WRITTEN);
            assertThat(client.answer(7).fields).containsEntry(":status", "200").doesNotContainKey("reset");
        }
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void stream_withMoreRequestsThanItsServiceAccepts_holdsThemBack(ContractEntrance entrance) throws Exception {
        int waiting = 3;
        port.echo.holdRequests = true;
        ContractCall call = port.open(entrance, KEEP_ALIVE);

        call.send(
                LongStream.rangeClosed(1, EchoStream.MAX_OPEN_REQUESTS + waiting)
                        .mapToObj(CallContractTest::keepAlive)
                        .toList(),
                false);

        for (int id = 1; id < EchoStream.MAX_OPEN_REQUESTS; id++) {
            assertThat(call.awaitResponse()).isEqualTo(renewed(id));
        }
        for (int id = EchoStream.MAX_OPEN_REQUESTS; id <= EchoStream.MAX_OPEN_REQUESTS + waiting; id++) {
            assertThat(call.awaitResponse()).isEqualTo(renewed(id));
            assertThat(port.echo.requests)
                    .as("the requests that the service has seen")
                    .hasValue(id);
            port.echo.inHand.remove().complete(null);
        }
    }

    /** etcd's Go client repeats a write after Canceled, and other clients repeat it after Unavailable. */
    @ParameterizedTest
    @FieldSource("REMOTE_UNARY")
    void write_whoseResponseIsNotRead_isDroppedAndNotInvitedToRepeat(ContractEntrance entrance) throws Exception {
        ContractCall call = put(entrance);

        dropUnread(PutResponse.newBuilder()
                .setPrevKv(moreThanBuffersHold(entrance))
                .build());

        assertCode(call.awaitEnd(), entrance.isJson() ? Code.DATA_LOSS : Code.INTERNAL);
    }

    @ParameterizedTest
    @FieldSource("REMOTE_UNARY")
    void read_whoseResponseIsNotRead_isDroppedAndMayBeRepeated(ContractEntrance entrance) throws Exception {
        ContractCall call = port.open(entrance, KVGrpc.getRangeMethod())
                .sendLast(RangeRequest.newBuilder().setKey(key(entrance)).build());

        dropUnread(
                RangeResponse.newBuilder().addKvs(moreThanBuffersHold(entrance)).build());

        assertCode(call.awaitEnd(), Code.UNAVAILABLE, entrance.isJson() ? Code.DATA_LOSS : Code.UNAVAILABLE);
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void stream_thatIsNotRead_slowsItsServiceAndIsDropped(ContractEntrance entrance) throws Exception {
        port.blocksLeft.set(4096);
        ContractCall call = snapshot(entrance);
        port.snapshot.get(1, TimeUnit.MINUTES);

        port.skipTimeUntil(() -> port.metric("grpc_server_handled_total{") > 0);

        assertThat(port.blocksLeft).as("the blocks that the service has kept").hasPositiveValue();
        assertCode(call.awaitEnd(), Code.UNAVAILABLE, entrance.isJson() ? Code.DATA_LOSS : Code.UNAVAILABLE);
        assertThat(port.awaitReleased()).containsExactly("Unavailable");
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void stream_whoseErrorIsNotReadEither_isCutOffAndCountsAsOneDrop(ContractEntrance entrance) throws Exception {
        port.blocksLeft.set(4096);
        snapshot(entrance);
        port.snapshot.get(1, TimeUnit.MINUTES);

        port.skipTimeUntil(() -> port.metric("lockstep_open_streams ") == 0);

        assertThat(port.awaitReleased()).containsExactly("Unavailable");
        assertThat(port.port.node.admission.dropCount(DropReason.UNREAD_STREAM)).isOne();
    }

    @ParameterizedTest
    @FieldSource("UNARY")
    void stop_duringACall_letsItFinish(ContractEntrance entrance) throws Exception {
        Status end = withinGrace(() -> {
            ContractCall call = put(entrance);
            Served served = port.awaitServed();
            port.beginStop();
            served.response().complete(WRITTEN);
            return call;
        });

        assertCode(end, Code.OK);
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void stop_duringAFiniteStream_letsItFinish(ContractEntrance entrance) throws Exception {
        Status end = withinGrace(() -> {
            ContractCall call = snapshot(entrance);
            call.awaitResponse();
            port.beginStop();
            port.snapshot.join().end();
            return call;
        });

        assertCode(end, Code.OK);
    }

    @ParameterizedTest
    @FieldSource("STREAMS")
    void stop_duringAnEndlessStream_endsItWithTheReason(ContractEntrance entrance) throws Exception {
        Status end = withinGrace(() -> {
            ContractCall call = runningStream(entrance);
            port.beginStop();
            return call;
        });

        assertError(end, KvError.STOPPED);
        await("the end of the service's stream").until(() -> port.echo.ended.get() == 1);
    }

    /** Returns how the call ends. The grace is real time, so an attempt that a stall has made too late is repeated. */
    private Status withinGrace(Callable<ContractCall> stopDuringCall) throws Exception {
        for (int attempt = 1; ; attempt++) {
            long startNanos = System.nanoTime();
            Status end = stopDuringCall.call().awaitEnd();
            if (System.nanoTime() - startNanos < STOP_GRACE.toNanos() || attempt == STOP_ATTEMPTS) {
                return end;
            }
            stop();
            start();
        }
    }

    /** The response's memory must be released although the client still reads nothing. */
    private void dropUnread(Message response) throws Exception {
        port.awaitServed().response().complete(response);
        await().until(() -> port.metric("lockstep_held_answer_bytes ") >= response.getSerializedSize());
        port.skipTimeUntil(() -> port.metric("lockstep_held_answer_bytes ") < response.getSerializedSize());
        assertThat(port.metric("lockstep_unread_answers_given_up_total ")).isPositive();
        assertThat(port.awaitReleased()).hasSize(1);
    }

    /** grpc-java refuses the message by itself, and reports that to the server as a cancellation. */
    private void assertCountedAsTooLarge(ContractEntrance entrance) {
        assertThat(port.awaitReleased())
                .singleElement()
                .isIn("ResourceExhausted", entrance == GRPC_JAVA ? "Canceled" : "ResourceExhausted");
    }

    private void assertStreamReleased(String code) {
        assertThat(port.awaitReleased()).containsExactly(code);
        await("the end of the service's stream").until(() -> port.echo.ended.get() > 0);
        assertThat(port.echo.ended).hasValue(1);
    }

    private ContractCall put(ContractEntrance entrance) throws Exception {
        return port.open(entrance, PUT).sendLast(putRequest(entrance));
    }

    private ContractCall snapshot(ContractEntrance entrance) throws Exception {
        return port.open(entrance, MaintenanceGrpc.getSnapshotMethod()).sendLast(SnapshotRequest.getDefaultInstance());
    }

    /** Opens an endless stream, and waits for its first response. */
    private ContractCall runningStream(ContractEntrance entrance) throws Exception {
        ContractCall call = port.open(entrance, KEEP_ALIVE).send(keepAlive(1));
        assertThat(call.awaitResponse()).isEqualTo(renewed(1));
        return call;
    }

    private static void assertCode(Status end, Code... allowed) {
        assertThat(end.getCode()).as("the code of %s", end).isIn(List.of(allowed));
    }

    private static void assertError(Status end, KvError error) {
        assertCode(end, Status.fromCodeValue(error.code().number()).getCode());
        assertThat(end.getDescription()).isEqualTo(error.text());
    }

    private static void assertAnnouncesClose(HttpResponse head) {
        assertThat(head.headers().get("connection")).as("the header Connection").isEqualTo("close");
    }

    private static Duration timeLeft(Served served) {
        return Duration.ofNanos(served.call().deadlineNanos() - System.nanoTime());
    }

    private static PutRequest putRequest(ContractEntrance entrance) {
        return PutRequest.newBuilder().setKey(key(entrance)).build();
    }

    /** A request that is larger than a frame leaves the fast path. */
    private static ByteString key(ContractEntrance entrance) {
        return bytes(entrance == GRPC_JAVA ? 40 << 10 : 1);
    }

    /** HTTP/2 stops at its window of 64 KiB, but HTTP/1.1 only when the kernel's buffers are full. */
    private static KeyValue moreThanBuffersHold(ContractEntrance entrance) {
        return keyValue(entrance.isHttp2() ? 256 << 10 : 16 << 20);
    }

    private static KeyValue keyValue(int valueBytes) {
        return KeyValue.newBuilder().setValue(bytes(valueBytes)).build();
    }

    private static ByteString bytes(int count) {
        return ByteString.copyFrom(new byte[count]);
    }

    private static LeaseKeepAliveRequest keepAlive(long id) {
        return LeaseKeepAliveRequest.newBuilder().setID(id).build();
    }

    private static LeaseKeepAliveResponse renewed(long id) {
        return LeaseKeepAliveResponse.newBuilder().setID(id).build();
    }
}
