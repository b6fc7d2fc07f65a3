package io.lockstep.node.base.loops;

import io.lockstep.node.base.admission.MemoryPlan;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the kernel's buffers of clients' connections, which count towards a container's memory limit and can't be reclaimed.
 *
 * <p>A socket may hold only a few bytes that it has not sent yet. That does not limit the bytes in flight, so far clients keep
 * their throughput. Receive buffers are the kernel's own until they add up to half of the budget. Further connections get a
 * fixed size that grows with their round trip, and the smallest size once the budget is used up.
 */
final class SocketBufferBudget {
    /** The result of {@link #reserve} for a buffer that the kernel sizes. It grows only while its reader keeps up. */
    static final int KERNELS_BYTES = 128 << 10;

    static final int MIN_BYTES = 16 << 10;
    /** By default, Linux allows no larger fixed size. */
    static final int MAX_BYTES = 400 << 10;

    private static final int BYTES_PER_MICROSECOND_OF_ROUND_TRIP = 8;
    private static final int SHARE_OF_LIMIT = 8;
    private static final int SENDING_SHARE_OF_LIMIT = 4;

    private final long budgetBytes;
    private final int maxUnsentBytes;
    private final SendBufferLimit sending;
    /** Raised by the loop that accepts, and lowered by those that close. */
    private final AtomicLong reservedBytes = new AtomicLong();

    SocketBufferBudget(MemoryPlan plan) {
        this.budgetBytes = plan.limitBytes() / SHARE_OF_LIMIT;
        this.maxUnsentBytes = plan.isReduced() ? 16 << 10 : 128 << 10;
        this.sending = new SendBufferLimit(plan.limitBytes() / SENDING_SHARE_OF_LIMIT);
    }

    void limit(Channel accepted) {
        if (!(accepted instanceof EpollSocketChannel socket)) {
            return;
        }
        try {
            sending.add(socket);
            socket.config().setTcpNotSentLowAt(maxUnsentBytes);
            EpollTcpInfo tcp = socket.tcpInfo();
            int bytes = reserve(tcp.rtt());
            socket.closeFuture().addListener(closed -> release(bytes));
            fixedSize(bytes, tcp.advmss())
                    .ifPresent(size -> socket.config().setReceiveBufferSize(size / 2)); // Linux doubles it
        } catch (ChannelException unsupported) {
            // Some sandboxes lack these options. The connection works without them.
        }
    }

    /**
     * Returns the size to set for a reservation, unless the kernel sizes the buffer. A buffer of fewer than four packets stalls
     * the sender, so jumbo frames get more than is reserved, and the loopback's packets are too large for a fixed size.
     */
    static OptionalInt fixedSize(int reservedBytes, long packetBytes) {
        long leastBytes = 4 * packetBytes;
        return reservedBytes == KERNELS_BYTES || leastBytes > Math.max(reservedBytes, KERNELS_BYTES)
                ? OptionalInt.empty()
                : OptionalInt.of((int) Math.max(reservedBytes, leastBytes));
    }

    /** Returns the size of a new connection's receive buffer, which counts until {@link #release}. */
    int reserve(long roundTripMicros) {
        long reserved = reservedBytes.get();
        int wanted =
                (int) Math.max(MIN_BYTES, Math.min(MAX_BYTES, roundTripMicros * BYTES_PER_MICROSECOND_OF_ROUND_TRIP));
        int bytes = reserved < budgetBytes / 2 ? KERNELS_BYTES : reserved + wanted <= budgetBytes ? wanted : MIN_BYTES;
        // The limit of connections bounds the smallest buffers. They must not use up what far clients need.
        reservedBytes.addAndGet(bytes - MIN_BYTES);
        return bytes;
    }

    void release(int bytes) {
        reservedBytes.addAndGet(MIN_BYTES - bytes);
    }
}
