package io.lockstep.harness.network;

import com.google.protobuf.ByteString;
import io.lockstep.harness.network.Http2FrameSplitter.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Joins the data frames of one direction of a gRPC call into messages. Not thread safe. */
final class GrpcMessageSplitter {
    private static final int PREFIX_BYTES = 5;

    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    private ByteString message = ByteString.EMPTY;
    private long remaining;
    private boolean readable;

    /** Returns the messages that this frame completes. One that is compressed or too large is empty. */
    List<ByteString> add(Frame frame) {
        List<ByteString> messages = new ArrayList<>();
        ByteBuffer content = frame.content();
        while (content.hasRemaining()) {
            if (prefix.hasRemaining()) {
                addToPrefix(content.get());
            } else {
                ByteString part = ByteString.copyFrom(content, (int) Math.min(remaining, content.remaining()));
                message = readable ? message.concat(part) : message;
                remaining -= part.size();
            }
            endIfComplete(messages);
        }
        if (frame.droppedBytes() > 0) {
            readable = false;
            remaining -= frame.droppedBytes();
            endIfComplete(messages);
        }
        return messages;
    }

    private void addToPrefix(byte next) {
        if (!prefix.put(next).hasRemaining()) {
            remaining = Integer.toUnsignedLong(prefix.getInt(1));
            readable = prefix.get(0) == 0 && remaining <= MessageDecoder.MAX_MESSAGE_BYTES;
        }
    }

    private void endIfComplete(List<ByteString> messages) {
        if (!prefix.hasRemaining() && remaining <= 0) {
            messages.add(readable ? message : ByteString.EMPTY);
            message = ByteString.EMPTY;
            prefix.clear();
        }
    }
}
