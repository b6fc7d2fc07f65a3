package io.lockstep.node.base.loops;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.MemoryPlan;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the kernel's buffers of clients' connections, which count towards a container's memory limit and can't be reclaimed.
 *
 * <p>A socket may hold only a few bytes that it has not sent yet. That does not limit the bytes in flight, so far clients keep
 * their throughput. Receive buffers are the kernel's own until they add up to half of the budget, and further connections get a
 * small one. That is enough for a near client. The other half of the budget is for far clients, once they send much.
 */
public final class SocketBufferBudget {
    /** What a buffer that the kernel sizes counts for. It grows beyond this only while its reader keeps up. */
    static final int KERNELS_BYTES = 128 << 10;

    static final int SMALL_BYTES = 16 << 10;

    /** By default, Linux allows no larger fixed size. */
    private static final int MAX_FIXED_BYTES = 400 << 10;

    private static final long FAR_MICROS = 1_000;
    private static final int SHARE_OF_LIMIT = 8;
    private static final int SENDING_SHARE_OF_LIMIT = 4;

    /** Linux's {@code IPPROTO_TCP} and {@code TCP_WINDOW_CLAMP}. */
    private static final IntegerUnixChannelOption MAX_WINDOW = new IntegerUnixChannelOption("lockstep-window", 6, 10);

    /** Linux's {@code SOL_SOCKET} and {@code SO_BUF_LOCK}, since 5.15. With 0, the kernel sizes the buffers again. */
    private static final IntegerUnixChannelOption FIXED_SIZES = new IntegerUnixChannelOption("lockstep-fixed", 1, 72);

    private final long budgetBytes;
    private final int maxUnsentBytes;
    private final SendBufferLimit sending;
    /** The limit of connections bounds the small buffers, so they do not count. Any event loop may change this. */
    private final AtomicLong reservedBytes = new AtomicLong();

    public SocketBufferBudget(MemoryPlan plan, AdmissionControl admission) {
        this.budgetBytes = plan.limitBytes() / SHARE_OF_LIMIT;
        this.maxUnsentBytes = plan.isReduced() ? 16 << 10 : 128 << 10;
        this.sending = new SendBufferLimit(plan.limitBytes() / SENDING_SHARE_OF_LIMIT, admission);
    }

    void limit(Channel accepted) {
        if (!(accepted instanceof EpollSocketChannel socket)) {
            return;
        }
        sending.add(socket);
        try {
            socket.config().setTcpNotSentLowAt(maxUnsentBytes);
            if (!reserveForNew(socket)) {
                shrink(socket);
            }
        } catch (ChannelException unsupported) {
            // Some sandboxes lack these options. The connection works without them.
        }
    }

    private void shrink(EpollSocketChannel socket) {
        EpollTcpInfo tcp = socket.tcpInfo();
        smallSize(tcp.advmss()).ifPresent(bytes -> {
            setFixedSize(socket, bytes);
            if (tcp.rtt() >= FAR_MICROS) {
                socket.pipeline().addFirst(new BulkSenderDetector(tcp.rtt(), System::nanoTime, () -> grow(socket)));
            }
        });
    }

    /** Returns false if the budget is used up. */
    private boolean grow(EpollSocketChannel socket) {
        if (!reserveForFar(socket)) {
            return false;
        }
        try {
            setFixedSize(socket, MAX_FIXED_BYTES);
            socket.config().setOption(MAX_WINDOW, MAX_FIXED_BYTES / 2);
            socket.config().setOption(FIXED_SIZES, 0);
        } catch (ChannelException unsupported) {
            // An older kernel keeps the largest fixed size.
        }
        return true;
    }

    private static void setFixedSize(EpollSocketChannel socket, int bytes) {
        socket.config().setReceiveBufferSize(bytes / 2); // Linux doubles it
    }

    /**
     * Returns the size of a small buffer. One of fewer than four packets stalls the sender, so jumbo frames get more, and the
     * loopback's packets are too large for a fixed size.
     */
    static OptionalInt smallSize(long packetBytes) {
        long bytes = Math.max(SMALL_BYTES, 4 * packetBytes);
        return bytes > KERNELS_BYTES ? OptionalInt.empty() : OptionalInt.of((int) bytes);
    }

    /** Returns whether a new connection may keep the kernel's buffer. If so, that counts until the connection closes. */
    boolean reserveForNew(Channel connection) {
        return reserve(connection, budgetBytes / 2);
    }

    /** Like {@link #reserveForNew}, for a far client that sends much. */
    boolean reserveForFar(Channel connection) {
        return reserve(connection, budgetBytes);
    }

    private boolean reserve(Channel connection, long upToBytes) {
        if (reservedBytes.get() + KERNELS_BYTES > upToBytes) {
            return false;
        }
        reservedBytes.addAndGet(KERNELS_BYTES);
        connection.closeFuture().addListener(closed -> reservedBytes.addAndGet(-KERNELS_BYTES));
        return true;
    }
}
