package io.lockstep.console.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.client.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StatusPollerTest {
    @Test
    void console_givenEndpointsWithTls_neverCallsAnAdvertisedAddressWithout() throws IOException {
        try (ServerSocket member = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + member.getLocalPort();
            ConnectionOptions connection = new ConnectionOptions();
            connection.endpoints = "https://" + address;
            MemberClientFactory clients = new MemberClientFactory(
                    connection, new Console(System.in, System.out, System.err, Map.of(), Path.of("."), false));

            try (StatusPoller poller = new StatusPoller(
                    Endpoint.parse("http://" + address), clients, new PollSchedule(Duration.ofSeconds(1)))) {
                await().until(() -> poller.polled().failure().contains("was skipped"));

                assertThatThrownBy(() -> poller.memberClient("n1")).hasMessageContaining("was skipped");
                member.setSoTimeout(1);
                assertThatThrownBy(member::accept).isInstanceOf(IOException.class);
            }
        }
    }
}
