package io.lockstep.harness.network;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Splits one direction of an HTTP/2 connection into frames (RFC 9113). It keeps only the start of a large frame. */
final class Http2FrameSplitter {
    static final int MAX_PAYLOAD_BYTES = 16 << 10;

    private static final int HEADER_BYTES = 9;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int CONTINUATION = 9;
    private static final int END_STREAM = 0x1;
    private static final int END_HEADERS = 0x4;
    private static final int PADDED = 0x8;
    private static final int PRIORITY = 0x20;
    private static final int PRIORITY_BYTES = 5;

    private final ByteBuffer kept = ByteBuffer.allocate(HEADER_BYTES + MAX_PAYLOAD_BYTES);

    /** The bytes of the current frame that have arrived. It is negative during the preface. */
    private int arrived;

    /**
     * @param content the payload without padding and priority
     * @param droppedBytes how much of a large payload is missing from the content
     */
    record Frame(int type, int flags, int stream, ByteBuffer content, int droppedBytes) {
        boolean hasData() {
            return type == DATA && content.hasRemaining();
        }

        boolean hasHeaders() {
            return type == HEADERS || type == CONTINUATION;
        }

        boolean hasTrailers() {
            return type == HEADERS && (flags & END_STREAM) != 0;
        }

        boolean resetsStream() {
            return type == RST_STREAM;
        }

        boolean endsHeaders() {
            return (flags & END_HEADERS) != 0;
        }
    }

    Http2FrameSplitter(int prefaceBytes) {
        arrived = -prefaceBytes;
    }

    /** Returns the frames that these bytes complete. */
    List<Frame> add(byte[] bytes, int count) {
        List<Frame> frames = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (arrived++ >= 0 && kept.hasRemaining()) {
                kept.put(bytes[i]);
            }
            if (arrived == HEADER_BYTES + (kept.getInt(0) >>> 8)) {
                frames.add(frame());
                kept.clear();
                arrived = 0;
            }
        }
        return frames;
    }

    private Frame frame() {
        int type = kept.get(3);
        int flags = kept.get(4);
        boolean padded = (type == DATA || type == HEADERS) && (flags & PADDED) != 0;
        int from = HEADER_BYTES + (padded ? 1 : 0) + (type == HEADERS && (flags & PRIORITY) != 0 ? PRIORITY_BYTES : 0);
        int end = arrived - (padded ? Byte.toUnsignedInt(kept.get(HEADER_BYTES)) : 0);
        int to = Math.min(kept.position(), end);
        return new Frame(
                type,
                flags,
                kept.getInt(5),
                ByteBuffer.wrap(Arrays.copyOfRange(kept.array(), from, Math.max(from, to))),
                end - to);
    }
}
