package io.lockstep.bench.crowd;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.Consumer;

/** Cuts the bytes of a stream into gRPC's messages, each of which follows a flag byte and its length. */
final class MessageDeframer implements Consumer<ByteBuf> {
    private static final int PREFIX_BYTES = 5;

    private final Consumer<byte[]> messages;
    private ByteBuf filling = Unpooled.buffer(PREFIX_BYTES);
    private boolean inPrefix = true;

    MessageDeframer(Consumer<byte[]> messages) {
        this.messages = messages;
    }

    static ByteBuf frame(Message message) {
        byte[] bytes = message.toByteArray();
        return Unpooled.wrappedBuffer(
                Unpooled.buffer(PREFIX_BYTES)
                        .writeByte(0)
                        .writeInt(bytes.length)
                        .array(),
                bytes);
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
