package io.lockstep.client;

import static io.lockstep.client.FakeMember.Fault.afterApplying;
import static io.lockstep.client.FakeMember.Fault.before;
import static io.lockstep.client.FakeMember.Fault.silenceAfterApplying;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a person reads of a failed call: in the message, and in a log. */
@Timeout(60)
final class FailureTextTest {
    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    private static KvClientBuilder builder(String... endpoints) {
        return KvClient.builder()
                .endpoints(endpoints)
                .timeout(Duration.ofSeconds(10))
                .retries(RetryPolicy.DEFAULT.withMaxUnreached(endpoints.length));
    }

    private static ClientException failureOf(KvClient client) {
        return catchThrowableOfType(ClientException.class, () -> client.keys().put("k", "v"));
    }

    /** A port where nobody listens. */
    private static String nobody() throws IOException {
        return "127.0.0.1:" + TestPortAllocator.take();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusedConnection_onEitherTransport_namesTheEndpoint(boolean nativeTransport) throws IOException {
        String gone = nobody();
        try (KvClient client = builder(gone).nativeTransport(nativeTransport).build()) {
            assertThat(failureOf(client))
                    .hasMessage("cannot connect to " + gone + ": Connection refused")
                    .hasToString("io.lockstep.client.DefiniteFailure: cannot connect to " + gone
                            + ": Connection refused [etcdserverpb.KV/Put at " + gone + ", attempts: 1, deadline: 10 s]")
                    .extracting(ClientException::reason)
                    .isEqualTo("Connection refused");
        }
    }

    @Test
    void refusedConnection_atAllOfSeveral_namesEach() throws IOException {
        String gone = nobody();
        String alsoGone = nobody();
        try (KvClient client = builder(gone, alsoGone).build()) {
            assertThat(failureOf(client))
                    .hasMessage("cannot connect to " + alsoGone + ": Connection refused; nor to " + gone);
        }
    }

    @Test
    void refusedConnection_atOneWhileAnotherAnswers_isOnlyInTheLog() throws IOException {
        String gone = nobody();
        try (KvClient client = builder(gone, member.endpoint()).build()) {
            member.next(before(Status.INVALID_ARGUMENT.withDescription("etcdserver: key is not provided")));

            ClientException failure = failureOf(client);

            assertThat(failure).hasMessage("etcdserver: key is not provided");
            assertThat(failure.toString())
                    .endsWith("etcdserver: key is not provided [etcdserverpb.KV/Put at " + member.endpoint()
                            + ", attempts: 2, deadline: 10 s, endpoints: 2, no connection to " + gone + "]");
            assertThat(failure.reason()).isEqualTo(failure.getMessage());
            assertThat(failure.method()).contains("etcdserverpb.KV/Put");
            assertThat(failure.deadline()).contains(Duration.ofSeconds(10));
        }
    }

    @Test
    void endpoint_thatDoesNotSpeakTls_isNamedInOneShortLine() {
        try (KvClient client = builder("https://" + member.endpoint()).build()) {
            assertThat(failureOf(client))
                    .hasMessageStartingWith("cannot connect to " + member.endpoint() + ": ")
                    .hasMessageNotContainingAny("\n", "0000");
        }
    }

    @Test
    void silence_untilTheDeadline_saysHowLongThatWas() {
        try (KvClient client =
                builder(member.endpoint()).timeout(Duration.ofMillis(700)).build()) {
            client.withTimeout(Duration.ofSeconds(10)).keys().read("connected from here on");
            member.next(silenceAfterApplying());

            assertThat(failureOf(client))
                    .isInstanceOf(UnknownOutcome.class)
                    .hasMessage("no answer within the deadline of 700 ms (" + member.endpoint() + ")");
        }
    }

    @Test
    void connection_lostWhileAResponseIsAwaited_isNamed() {
        try (KvClient client = builder(member.endpoint()).build()) {
            member.next(silenceAfterApplying());
            String endpoint = member.endpoint();
            CompletableFuture<?> put = client.keys().async().put("k", "v");
            await().until(() -> member.applied.get() == 1);

            member.close();

            assertThat(catchThrowableOfType(CompletionException.class, put::join))
                    .cause()
                    .isInstanceOf(UnknownOutcome.class)
                    .hasMessageStartingWith("lost the connection to " + endpoint + ": ");
        }
    }

    @Test
    void call_cancelledByAStoppingServer_namesTheEndpoint() {
        String text = "RST_STREAM closed stream. HTTP/2 error code: CANCEL";
        try (KvClient client = builder(member.endpoint()).build()) {
            member.next(afterApplying(Status.CANCELLED.withDescription(text)));

            assertThat(failureOf(client)).hasMessage("lost the connection to " + member.endpoint() + ": " + text);
        }
    }

    @Test
    void serverWithoutAText_isNotTakenForALostConnection() {
        try (KvClient client = builder(member.endpoint()).build()) {
            member.next(afterApplying(Status.UNAVAILABLE));

            assertThat(failureOf(client)).hasMessage("UNAVAILABLE");
        }
    }

    @Test
    void endOfAWatch_whichIsNoCall_hasNoMethodAndNoDeadline() {
        try (KvClient client = builder(member.endpoint()).build()) {
            ClientException failure = client.caller().refusal(Status.Code.OUT_OF_RANGE, "compacted");

            assertThat(failure.method()).isEmpty();
            assertThat(failure.deadline()).isEmpty();
            assertThat(failure)
                    .hasToString("io.lockstep.client.DefiniteFailure: compacted [at " + member.endpoint()
                            + ", nothing was sent]");
        }
    }

    @Test
    void failure_writtenAndReadByJava_saysTheSame() throws IOException, ClassNotFoundException {
        try (KvClient client = builder(member.endpoint()).build()) {
            member.next(before(Status.INVALID_ARGUMENT));
            ClientException failure = failureOf(client);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
                out.writeObject(failure);
            }

            Object read = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();

            assertThat(read).hasToString(failure.toString());
        }
    }
}
