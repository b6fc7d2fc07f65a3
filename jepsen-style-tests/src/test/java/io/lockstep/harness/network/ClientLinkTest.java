package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("full")
final class ClientLinkTest {
    private static final long LEASE = 0x694d71ddacfda227L;

    @Test
    void cut_holdsBothDirectionsUntilItEnds_andRequestsShowTheirLease() throws IOException {
        byte[] request = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build().toByteArray();
        InetAddress host = InetAddress.getLoopbackAddress();
        try (ServerSocket listener = new ServerSocket(0, 1, host);
                ClientLink link = new ClientLink(List.of(new InetSocketAddress(host, listener.getLocalPort())), 1);
                Socket client = new Socket(host, URI.create(link.endpoints()).getPort());
                Socket member = listener.accept()) {
            assertThat(link.wasUsed()).isFalse();
            link.setCut(true);
            for (Socket each : List.of(client, member)) {
                each.getOutputStream().write(request);
            }
            Wait.millis(200);
            assertThat(client.getInputStream().available()
                            + member.getInputStream().available())
                    .isZero();

            link.setCut(false);
            for (Socket each : List.of(client, member)) {
                assertThat(each.getInputStream().readNBytes(request.length)).isEqualTo(request);
            }
            assertThat(link.usesLease(LEASE)).isTrue();
            assertThat(link.usesLease(LEASE + 1)).isFalse();

            byte[] text = ("election/" + (LEASE + 1) + " {\"ID\":" + (LEASE + 2)).getBytes(StandardCharsets.UTF_8);
            client.getOutputStream().write(text);
            assertThat(member.getInputStream().readNBytes(text.length)).isEqualTo(text);
            assertThat(link.usesLease(LEASE + 1)).isFalse();
            assertThat(link.usesLease(LEASE + 2)).isTrue();
        }
    }
}
