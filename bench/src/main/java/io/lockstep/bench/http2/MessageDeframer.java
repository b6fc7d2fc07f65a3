package io.lockstep.bench.http2;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/** Cuts the bytes of a stream into gRPC's messages, each of which follows a flag byte and its length. */
public final class MessageDeframer implements Consumer<ByteBuf> {
    private static final int PREFIX_BYTES = 5;

    private final Consumer<byte[]> messages;
    private ByteBuf filling = Unpooled.buffer(PREFIX_BYTES);
    private boolean inPrefix = true;

    public MessageDeframer(Consumer<byte[]> messages) {
        this.messages = messages;
    }

    /** Serializes a message into a direct buffer, which a socket can send without a copy. The caller releases it. */
    public static ByteBuf frame(Message message, ByteBufAllocator allocator) {
        int size = message.getSerializedSize();
        ByteBuf frame = allocator.directBuffer(PREFIX_BYTES + size).writeByte(0).writeInt(size);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(frame.nioBuffer(PREFIX_BYTES, size));
            message.writeTo(out);
            out.flush();
        } catch (IOException e) {
            frame.release();
            throw new UncheckedIOException(e);
        }
        return frame.writerIndex(PREFIX_BYTES + size);
    }

    @Override
    public void accept(ByteBuf data) {
        while (data.readableBytes() >= filling.writableBytes()) {
            ByteBuf full = filling.writeBytes(data, filling.writableBytes());
            filling = Unpooled.buffer(inPrefix ? full.getInt(1) : PREFIX_BYTES);
            inPrefix = !inPrefix;
            if (inPrefix) {
                messages.accept(full.array());
            }
        }
        filling.writeBytes(data);
    }
}
