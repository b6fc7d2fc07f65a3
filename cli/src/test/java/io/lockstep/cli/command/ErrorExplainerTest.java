package io.lockstep.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import java.net.ConnectException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ErrorExplainerTest {
    @Test
    void refusedConnection_inAnotherLanguage_isRecognised() {
        ClientInterceptor refusing = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                throw Status.UNAVAILABLE
                        .withCause(new ConnectException("Verbindungsaufbau abgelehnt"))
                        .asRuntimeException();
            }
        };
        try (KvClient client = KvClient.builder()
                .endpoints("127.0.0.1:1")
                .interceptors(refusing)
                .timeout(Duration.ofMillis(300))
                .build()) {
            ClientException failed = catchThrowableOfType(
                    ClientException.class, () -> client.keys().get("k"));

            assertThat(ErrorExplainer.isConnectionRefused(failed))
                    .as("%s", failed)
                    .isTrue();
        }
    }
}
