package io.lockstep.node.base.loops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.base.admission.TestAdmission;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("full")
@EnabledOnOs(OS.LINUX)
class SendBufferLimitTest {
    private static final int RESPONSE_BYTES = 64 << 10;
    private static final int RESPONSES_THAT_FIT = 16;

    private final AdmissionControl admission = TestAdmission.control();
    private final SendBufferLimit limit = new SendBufferLimit(RESPONSES_THAT_FIT * RESPONSE_BYTES, admission);
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
    private final List<Socket> clients = new ArrayList<>();
    private final Channel port = new ServerBootstrap()
            .group(loop)
            .channel(EpollServerSocketChannel.class)
            .childHandler(new ChannelInitializer<EpollSocketChannel>() {
                @Override
                protected void initChannel(EpollSocketChannel socket) {
                    socket.config().setSendBufferSize(2 * RESPONSE_BYTES);
                    limit.add(socket);
                    accepted.add(socket);
                }
            })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel();

    @AfterEach
    void close() throws IOException {
        loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).syncUninterruptibly();
        for (Socket client : clients) {
            client.close();
        }
    }

    /** Returns the server's side of a new connection. */
    private Channel connect() throws Exception {
        Socket client = new Socket();
        clients.add(client);
        client.setReceiveBufferSize(4 << 10);
        client.setSoTimeout(60_000);
        client.connect(port.localAddress());
        return accepted.take();
    }

    private void answer(Channel connection) {
        loop.submit(() -> connection.writeAndFlush(Unpooled.buffer().writeZero(RESPONSE_BYTES)))
                .syncUninterruptibly();
    }

    @Test
    void clientsThatDoNotRead_areResetBeyondTheLimit() throws Exception {
        List<Channel> connections = new ArrayList<>();
        while (connections.size() < 4 * RESPONSES_THAT_FIT) {
            Channel connection = connect();
            connections.add(connection);
            answer(connection);
        }

        assertThat(connections).filteredOn(Channel::isOpen).hasSizeBetween(2, RESPONSES_THAT_FIT * 3 / 2);
        assertThat(connections).filteredOn(connection -> !connection.isOpen()).hasSize((int)
                admission.dropCount(DropReason.SEND_BUFFERS));
        Socket reset =
                clients.get(connections.stream().map(Channel::isOpen).toList().indexOf(false));
        assertThatThrownBy(() -> reset.getInputStream().readAllBytes()).isInstanceOf(SocketException.class);
    }

    @Test
    void pausedClient_staysWhileOthersReadMoreThanTheLimit() throws Exception {
        Channel paused = connect();
        answer(paused);
        Channel reading = connect();

        for (int i = 0; i < 2 * RESPONSES_THAT_FIT; i++) {
            answer(reading);
            assertThat(clients.get(1).getInputStream().readNBytes(RESPONSE_BYTES))
                    .hasSize(RESPONSE_BYTES);
        }

        assertThat(paused.isOpen()).isTrue();
    }
}
