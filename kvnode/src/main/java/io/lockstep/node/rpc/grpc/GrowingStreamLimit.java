package io.lockstep.node.rpc.grpc;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.proto.write.WritesGrpc;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.List;

/**
 * Keeps a burst of calls at its client, even if a connection may have very many streams.
 *
 * <p><b>Problem.</b> A client sends the headers of all calls that it may start before it sends any data. A keep-alive is data,
 * so it waits until the member has read the whole burst, and its lease may end meanwhile.
 *
 * <p><b>Rule.</b> The member announces {@link #FIRST} streams. It raises that towards the setting only for those that may stay
 * open, such as watches and locks. So about that many calls can be ahead of a keep-alive. Runs on the event loop.
 *
 * <p>A client may open streams before it has read the limit. netty would refuse such a stream without recording its id, and
 * would then close the whole connection at the stream's data. So this class counts in netty's place.
 */
final class GrowingStreamLimit {
    static final int FIRST = 8_192;

    private static final List<String> SHORT_CALLS = List.of(
            "/" + KVGrpc.SERVICE_NAME + "/",
            "/" + WritesGrpc.SERVICE_NAME + "/",
            "/" + LeaseGrpc.getLeaseGrantMethod().getFullMethodName(),
            "/" + LeaseGrpc.getLeaseRevokeMethod().getFullMethodName());

    private final Http2ConnectionHandler handler;
    private final Http2Connection.PropertyKey mayLast;
    private final int maxStreams;
    private int announced;
    private int lasting;

    GrowingStreamLimit(Http2ConnectionHandler handler, int maxStreams) {
        this.handler = handler;
        this.mayLast = handler.connection().newKey();
        this.maxStreams = maxStreams;
        this.announced = Math.min(FIRST, maxStreams);
    }

    /** Must be called at the start, and whenever the client acknowledges settings, because netty then applies their limit. */
    void liftNettysLimit() {
        handler.connection().remote().maxActiveStreams(Integer.MAX_VALUE);
    }

    boolean isExceeded() {
        return handler.connection().remote().numActiveStreams() > announced;
    }

    void onStream(ChannelHandlerContext ctx, int id, String path) {
        if (maxStreams > FIRST && SHORT_CALLS.stream().noneMatch(path::startsWith)) {
            handler.connection().stream(id).setProperty(mayLast, true);
            lasting++;
            raiseIfNeeded(ctx);
        }
    }

    void onStreamClosed(Http2Stream stream) {
        if (stream.removeProperty(mayLast) != null) {
            lasting--;
        }
    }

    private void raiseIfNeeded(ChannelHandlerContext ctx) {
        if (announced < maxStreams && announced - lasting <= FIRST / 2) {
            announced = Math.min(maxStreams, lasting + FIRST);
            handler.encoder().writeSettings(ctx, new Http2Settings().maxConcurrentStreams(announced), ctx.newPromise());
        }
    }
}
