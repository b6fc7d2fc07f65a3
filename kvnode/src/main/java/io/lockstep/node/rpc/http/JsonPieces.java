package io.lockstep.node.rpc.http;

import io.lockstep.node.rpc.call.Pieces;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Prints JSON on the read pool, since that is too expensive for an event loop, and sends it before it prints more. */
final class JsonPieces implements Pieces {
    private static final Logger LOG = LoggerFactory.getLogger(JsonPieces.class);

    /** The space after a piece for the end of its line and chunk. */
    private static final int FRAMING_BYTES = 3;

    /**
     * @param bytes wraps arrays, so it need not be released
     * @param ownBytes how much of it no other limit counts
     */
    record Text(ByteBuf bytes, int ownBytes) {}

    private final HttpLink link;
    private final boolean areLines;
    private final BooleanSupplier hasUnprinted;
    private final Supplier<List<Text>> printNext;
    private final Queue<Text> printed = new ArrayDeque<>();

    /** @param areLines whether each text is a line, or else a part of one body */
    JsonPieces(HttpLink link, boolean areLines, BooleanSupplier hasUnprinted, Supplier<List<Text>> printNext) {
        this.link = link;
        this.areLines = areLines;
        this.hasUnprinted = hasUnprinted;
        this.printNext = printNext;
    }

    static ByteBuf utf8(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public boolean hasMore() {
        return !printed.isEmpty() || hasUnprinted.getAsBoolean();
    }

    @Override
    public int wantedBytes() {
        return printed.isEmpty()
                ? 0
                : Math.min(HttpLink.PIECE_BYTES, printed.element().bytes.readableBytes());
    }

    @Override
    public Future<?> write(int maxBytes) {
        if (printed.isEmpty()) {
            return print();
        }
        Text text = printed.element();
        int offset = text.bytes.readerIndex();
        ByteBuf piece = link.channel.alloc().ioBuffer(maxBytes + FRAMING_BYTES).writeBytes(text.bytes, maxBytes);
        int releasedBytes = text.bytes.isReadable() ? 0 : printed.remove().ownBytes;
        return link.counted(
                        areLines
                                ? link.writeLine(piece, offset, text.bytes.writerIndex())
                                : link.writeBody(piece, false))
                .addListener(sent -> link.holdResponse(-releasedBytes));
    }

    private Future<?> print() {
        Promise<Void> done = link.channel.eventLoop().newPromise();
        CompletableFuture.supplyAsync(printNext, link.entrance::inPoolOrHere)
                .whenCompleteAsync(
                        (texts, failure) -> {
                            if (failure == null) {
                                printed.addAll(texts);
                                link.holdResponse(
                                        texts.stream().mapToLong(Text::ownBytes).sum());
                                done.setSuccess(null);
                            } else {
                                // A call that has ended has also deleted its file.
                                LOG.atLevel(link.isBusy() ? Level.ERROR : Level.DEBUG)
                                        .setCause(failure)
                                        .log("a response can't be printed");
                                done.setFailure(failure);
                            }
                        },
                        link::later);
        return done;
    }
}
