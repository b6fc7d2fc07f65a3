package io.lockstep.node.rpc.http.json;

import com.google.protobuf.ByteString;
import io.lockstep.node.rpc.ErrorMapping;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Splits a body into its consecutive JSON objects while its bytes arrive. It only finds where each object ends, and
 * leaves validation to the parser. Not thread-safe.
 */
public final class JsonObjectSplitter {
    private final int maxObjectBytes;

    /** The bytes of the incomplete object. */
    private ByteString.Output object = ByteString.newOutput();

    private int objectBytes;
    private int depth;
    private boolean inString;
    private boolean escaped;

    public JsonObjectSplitter(int maxObjectBytes) {
        this.maxObjectBytes = maxObjectBytes;
    }

    /**
     * Reads up to the end of the next object.
     *
     * @return null if the bytes run out first; the incomplete object is kept for the next call
     * @throws ErrorMapping.Unreadable if the input is not an object, or the object is too large
     */
    public @Nullable ByteString next(ByteBuf bytes) {
        while (bytes.isReadable()) {
            byte b = bytes.readByte();
            if (depth == 0 && isBlank(b)) {
                continue;
            }
            if (depth == 0 && b != '{') {
                throw new ErrorMapping.Unreadable("the body must be a sequence of JSON objects");
            }
            if (++objectBytes > maxObjectBytes) {
                throw new ErrorMapping.Unreadable(ErrorMapping.messageTooLarge(objectBytes, maxObjectBytes));
            }
            object.write(b);
            if (endsObject(b)) {
                ByteString whole = object.toByteString();
                object = ByteString.newOutput();
                objectBytes = 0;
                return whole;
            }
        }
        return null;
    }

    /** Returns the size of the incomplete object; 0 between objects. */
    public int heldBytes() {
        return objectBytes;
    }

    private boolean endsObject(byte b) {
        if (inString) {
            if (escaped) {
                escaped = false;
            } else if (b == '\\') {
                escaped = true;
            } else if (b == '"') {
                inString = false;
            }
            return false;
        }
        switch (b) {
            case '"' -> inString = true;
            case '{', '[' -> depth++;
            case '}', ']' -> {
                depth--;
                return depth == 0;
            }
            default -> {}
        }
        return false;
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\n' || b == '\r' || b == '\t';
    }
}
