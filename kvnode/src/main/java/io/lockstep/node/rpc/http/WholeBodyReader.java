package io.lockstep.node.rpc.http;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.http.page.GatewayErrors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the body of a request that is served only once it is whole. */
final class WholeBodyReader implements HttpLink.Reader {
    /** A body up to this size is served even when memory is short, because such bodies can't add up to much. */
    static final int SMALL_BYTES = 64 << 10;

    private final HttpLink link;
    private final Function<ByteString, Runnable> serve;
    private @Nullable CompositeByteBuf body;
    private @Nullable LargeBodyPacer pacer;
    private Runnable onClosed = () -> {};

    private WholeBodyReader(HttpLink link, Function<ByteString, Runnable> serve) {
        this.link = link;
        this.serve = serve;
        this.body = link.channel.alloc().compositeBuffer(1024);
    }

    /** @param serve returns what must run once the response has been sent, or the client is gone */
    static void read(HttpRequest request, HttpLink link, Function<ByteString, Runnable> serve) {
        long bytes = contentLength(request);
        if (bytes > link.entrance.limits.maxBodyBytes()) {
            link.refuse(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "");
            return;
        }
        WholeBodyReader reader = new WholeBodyReader(link, serve);
        link.setReader(reader);
        RequestRouter.sendContinue(request, link);
        // An HTTP/2 stream that waits could use up the window that the others of its connection need.
        if (bytes > SMALL_BYTES && link instanceof Http1Link) {
            reader.pacer = new LargeBodyPacer(link.channel.eventLoop(), link::setReading, reader::refuseForOverload);
            reader.pacer.awaitTurn(
                    link.entrance.bodies, link.channel.remoteAddress(), bytes, link.entrance.limits.requestTimeout());
        }
    }

    private static long contentLength(HttpRequest request) {
        return Objects.requireNonNullElse(
                Longs.tryParse(request.headers().get(HttpHeaderNames.CONTENT_LENGTH, "")), 0L);
    }

    @Override
    public void onBody(ByteBuf part, boolean isLast) {
        if (body == null) {
            part.release();
            return;
        }
        int bytes = body.addComponent(true, part).readableBytes();
        link.holdRequest(bytes, true);
        if (pacer != null) {
            pacer.onBody(isLast);
        }
        if (bytes > link.entrance.limits.maxBodyBytes()) {
            release();
            link.refuse(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "");
        } else if (bytes > SMALL_BYTES && link.entrance.heldBytes() > 2 * link.entrance.limits.maxHeldBytes()) {
            // The memory belongs to requests that are arriving or being served, so dropping silent clients has not
            // helped.
            link.entrance.admission.report("json_memory", ClientId.at(link.channel.remoteAddress()));
            refuseForOverload();
        } else if (isLast) {
            ByteString whole = UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(body));
            release();
            link.holdRequest(bytes, false);
            onClosed = serve.apply(whole);
        }
    }

    private void refuseForOverload() {
        release();
        link.respond(GatewayErrors.answer(ErrorMapping.of(KvError.TOO_MANY_REQUESTS)));
    }

    @Override
    public void onBodyFailed(boolean isLate) {
        release();
        link.refuse(isLate ? HttpResponseStatus.REQUEST_TIMEOUT : HttpResponseStatus.BAD_REQUEST, "");
    }

    @Override
    public void onClosed() {
        release();
        if (pacer != null) {
            pacer.endTurn();
        }
        onClosed.run();
    }

    private void release() {
        if (body != null) {
            body.release();
            body = null;
        }
    }
}
