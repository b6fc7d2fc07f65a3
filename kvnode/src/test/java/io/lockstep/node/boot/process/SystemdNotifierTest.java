package io.lockstep.node.boot.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import io.lockstep.node.NodeInternals;
import io.lockstep.node.datadir.directory.NativeLibraries;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The test listens in systemd's place, in the abstract namespace. {@code .ci/package} does so at a path. */
@Tag("full")
@EnabledOnOs(OS.LINUX)
class SystemdNotifierTest {
    private static final int MSG_DONTWAIT = 0x40;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    interface Receiver extends SystemdNotifySocket.LibC {
        int bind(int socket, byte[] address, int length) throws LastErrorException;

        NativeLong recv(int socket, byte[] buffer, NativeLong length, int flags);
    }

    private final String name = UUID.randomUUID().toString();
    private Receiver libc;
    private int socket;

    @BeforeEach
    void listen() {
        NativeLibraries.prepareJna();
        libc = Native.load("c", Receiver.class);
        socket = libc.socket(1, 2, 0);
        ByteBuffer address = ByteBuffer.allocate(3 + name.length()).order(ByteOrder.nativeOrder());
        address.putShort((short) 1).put((byte) 0).put(name.getBytes(StandardCharsets.US_ASCII));
        libc.bind(socket, address.array(), address.capacity());
    }

    @AfterEach
    void close() {
        libc.close(socket);
    }

    private String poll() {
        byte[] buffer = new byte[256];
        int length = libc.recv(socket, buffer, new NativeLong(buffer.length), MSG_DONTWAIT)
                .intValue();
        return length < 0 ? null : new String(buffer, 0, length, StandardCharsets.UTF_8);
    }

    @Test
    void member_withoutAMajority_asksForTimeAndIsReadyOnlyWithOne() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
            cluster.kill(1);
            cluster.kill(2);
            SystemdNotifier.reportWhenServing(NodeInternals.of(cluster.node(0)), Map.of("NOTIFY_SOCKET", "@" + name));
            // The second message follows an attempt to read.
            for (int i = 0; i < 2; i++) {
                assertThat(await().atMost(TIMEOUT).until(this::poll, Objects::nonNull))
                        .contains("EXTEND_TIMEOUT_USEC=")
                        .doesNotContain("READY");
            }

            cluster.restart(1);
            await().atMost(TIMEOUT).until(this::poll, message -> message != null && message.startsWith("READY=1\n"));
        }
    }

    @Test
    void send_nobodyListens_failsWithTheReason() {
        assertThatIOException()
                .isThrownBy(() -> new SystemdNotifySocket("@not-" + name).send("READY=1"))
                .withMessageContaining("111");
    }
}
