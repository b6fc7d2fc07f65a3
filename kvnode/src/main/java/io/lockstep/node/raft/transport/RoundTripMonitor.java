package io.lockstep.node.raft.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the kernel's round-trip measurements for one connection to {@link RoundTripJumpRule}. The kernel's
 * measurements are used because they stay accurate even when a member is busy. This class does nothing unless the
 * kernel uses BBR for TCP congestion control.
 */
final class RoundTripMonitor {
    private static final boolean IS_NEEDED = usesBbr() && Epoll.isAvailable();

    /** Guarded by this, like the socket: the thread that dials and the timer use both. */
    private final RoundTripJumpRule rule = new RoundTripJumpRule(System.nanoTime());

    private @Nullable EpollSocketChannel socket;

    private static boolean usesBbr() {
        try {
            return Files.readAllLines(Path.of("/proc/sys/net/ipv4/tcp_congestion_control"))
                    .contains("bbr");
        } catch (IOException notLinux) {
            return false;
        }
    }

    /** Monitors this socket from now on. */
    synchronized void attachTo(Channel newest) {
        if (IS_NEEDED && newest instanceof EpollSocketChannel measurable) {
            rule.onNewConnection();
            socket = measurable;
        }
    }

    /** Takes a measurement, and returns whether to replace the connection now. */
    synchronized boolean pollJump(long nowNanos) {
        if (socket == null || !socket.isActive()) {
            return false;
        }
        try {
            EpollTcpInfo tcp = socket.tcpInfo();
            // The kernel sends in bursts, so a window that limits the sender is not always filled to its last packet.
            boolean isWindowFull = 2 * tcp.unacked() > tcp.sndCwnd();
            return rule.onMeasured(TimeUnit.MICROSECONDS.toNanos(tcp.rtt()), isWindowFull, nowNanos);
        } catch (ChannelException closed) {
            return false;
        }
    }
}
