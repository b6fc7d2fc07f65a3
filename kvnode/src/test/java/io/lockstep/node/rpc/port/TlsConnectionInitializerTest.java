package io.lockstep.node.rpc.port;

import static org.awaitility.Awaitility.await;

import io.lockstep.node.base.admission.ConnectingClients;
import io.lockstep.node.base.admission.TestAdmission;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("slow")
@EnabledOnOs(OS.LINUX)
class TlsConnectionInitializerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ConnectingClients connecting = new ConnectingClients();
    private final TlsHandshakeQueue queue = new TlsHandshakeQueue(TIMEOUT, new TlsHandshakeFailureLog(line -> {}, 0));

    @Test
    void clients_thatWaitToBeAccepted_areACrowd() throws Exception {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        List<Socket> clients = new ArrayList<>();
        try {
            Channel port =
                    listenWithoutAccepting(loop, SslContextBuilder.forClient().build());
            while (clients.size() < 20) {
                Socket client = new Socket();
                clients.add(client);
                client.connect(port.localAddress());
                client.getOutputStream().write(0);
            }
            Thread.sleep(700);
            long acceptedNanos = System.nanoTime();
            port.config().setAutoRead(true);

            await().atMost(TIMEOUT).until(() -> connecting.isCrowd(acceptedNanos));
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).sync();
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private Channel listenWithoutAccepting(EventLoopGroup loop, SslContext tls) throws InterruptedException {
        return new ServerBootstrap()
                .group(loop)
                .channel(EpollServerSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                        ProtocolSniffer sniffer = new ProtocolSniffer(
                                grpc -> {}, http -> {}, TIMEOUT.toMillis(), TestAdmission.control());
                        client.pipeline().addLast(new TlsConnectionInitializer(tls, sniffer, false, queue, connecting));
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
    }
}
