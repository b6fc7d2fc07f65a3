package io.lockstep.node.base.loops;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.base.admission.SlowClients;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds what all sockets of clients together hold in the kernel for sending.
 *
 * <p><b>Problem.</b> Linux fills a packet of 64 KiB beyond any limit of a single socket. With thousands of paused clients, that
 * takes a small member past its container's limit.
 *
 * <p><b>Rule.</b> Whenever enough has been written to reach the limit, the kernel is asked what is left. If that is more than
 * three quarters of the limit, {@link SlowClients} resets some connections. Any event loop may call.
 */
@ChannelHandler.Sharable
final class SendBufferLimit extends ChannelOutboundHandlerAdapter {
    /** A reset frees too little of a socket that holds less, such as a small response on its way. */
    private static final int MIN_FREED_BYTES = 8 << 10;

    /** Linux's {@code SOL_SOCKET} and {@code SO_MEMINFO}. The sixth number is {@code SK_MEMINFO_WMEM_QUEUED}. */
    private static final RawUnixChannelOption MEMORY =
            new RawUnixChannelOption("lockstep-socket-memory", 1, 55, 6 * Integer.BYTES);

    private final long maxBytes;
    private final AdmissionControl admission;
    private final Set<EpollSocketChannel> sockets = ConcurrentHashMap.newKeySet();
    /** What the sockets held at the last measurement, and all that was written since. */
    private final AtomicLong atMostBytes = new AtomicLong();

    private final AtomicBoolean isMeasuring = new AtomicBoolean();

    private record Queue(EpollSocketChannel client, long heldBytes, long silentNanos, SendBufferLimit limit)
            implements SlowClients.Holder {
        @Override
        public void drop() {
            limit.reset(client);
        }
    }

    SendBufferLimit(long maxBytes, AdmissionControl admission) {
        this.maxBytes = maxBytes;
        this.admission = admission;
    }

    void add(EpollSocketChannel socket) {
        sockets.add(socket);
        socket.closeFuture().addListener(closed -> sockets.remove(socket));
        socket.pipeline().addFirst(this);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            atMostBytes.addAndGet(bytes.readableBytes());
        }
        ctx.write(message, promise);
    }

    /** Measures at once, because a task would have to wait behind the writes to all other watchers. */
    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        if (atMostBytes.get() > maxBytes && isMeasuring.compareAndSet(false, true)) {
            try {
                atMostBytes.set(0);
                atMostBytes.addAndGet(resetSilentSockets());
            } finally {
                isMeasuring.set(false);
            }
        }
    }

    /** Returns the bytes in the remaining sockets, but no more than leaves space for further writes. */
    private long resetSilentSockets() {
        List<Queue> queues = new ArrayList<>();
        long bytes = 0;
        for (EpollSocketChannel socket : sockets) {
            Queue queue = measure(socket);
            bytes += queue.heldBytes;
            if (queue.heldBytes >= MIN_FREED_BYTES) {
                queues.add(queue);
            }
        }
        long keptBytes = maxBytes / 4 * 3;
        bytes -= SlowClients.reclaim(SlowClients.Kind.SEND_BUFFER, queues, SlowClients.Shortage.of(bytes - keptBytes));
        return Math.min(bytes, keptBytes);
    }

    private Queue measure(EpollSocketChannel socket) {
        try {
            ByteBuffer memory = socket.config().getOption(MEMORY).order(ByteOrder.nativeOrder());
            int bytes = memory.getInt(5 * Integer.BYTES);
            long silentMillis = bytes < MIN_FREED_BYTES ? 0 : socket.tcpInfo().lastDataSent();
            return new Queue(socket, bytes, TimeUnit.MILLISECONDS.toNanos(silentMillis), this);
        } catch (ChannelException closedOrUnsupported) {
            return new Queue(socket, 0, 0, this);
        }
    }

    /** After an ordinary close, the kernel would keep the bytes. The other handlers would even wait for the client. */
    private void reset(EpollSocketChannel socket) {
        if (socket.eventLoop().inEventLoop()) {
            resetOnOwnLoop(socket);
        } else {
            socket.eventLoop().execute(() -> resetOnOwnLoop(socket));
        }
    }

    /** Only its own loop knows that the socket is open, and that its descriptor does not belong to another one by now. */
    private void resetOnOwnLoop(EpollSocketChannel socket) {
        ChannelHandlerContext own = socket.pipeline().context(this);
        if (own != null && socket.isOpen()) {
            admission.reportDrop(DropReason.SEND_BUFFERS, socket.remoteAddress());
            socket.config().setSoLinger(0);
            own.close();
        }
    }
}
