package io.lockstep.node.rpc.port;

import static org.awaitility.Awaitility.await;

import io.lockstep.fixtures.TestCa;
import io.lockstep.node.base.admission.ConnectingClients;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.base.tls.PemFiles;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.base.tls.TlsRules;
import io.lockstep.node.rpc.TestCalls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@EnabledOnOs(OS.LINUX)
class TlsConnectionInitializerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ConnectingClients connecting = new ConnectingClients();
    private final TlsHandshakeQueue queue = new TlsHandshakeQueue(TIMEOUT, new TlsHandshakeFailureLog(line -> {}, 0));
    private final IncompleteFrameLimit frames =
            new IncompleteFrameLimit(1 << 20, TestCalls.slowClients(TestAdmission.control()));

    @Test
    void clients_thatWaitToBeAccepted_areACrowd(@TempDir Path folder) throws Exception {
        PemFiles files = new PemFiles(folder.resolve("crt"), folder.resolve("key"), Optional.empty());
        new TestCa("ca").issue("server").writeTo(files.certificate(), files.key());
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        List<Socket> clients = new ArrayList<>();
        try {
            Channel port = listenWithoutAccepting(loop, new PortTlsContexts("port", files, TlsRules.NONE, "h2"));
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

    private Channel listenWithoutAccepting(EventLoopGroup loop, PortTlsContexts tls) throws InterruptedException {
        return new ServerBootstrap()
                .group(loop)
                .channel(EpollServerSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                        ProtocolSniffer sniffer = new ProtocolSniffer(
                                grpc -> {}, http -> {}, TIMEOUT.toMillis(), TestAdmission.control());
                        client.pipeline()
                                .addLast(new TlsConnectionInitializer(tls, sniffer, false, queue, connecting, frames));
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
    }
}
