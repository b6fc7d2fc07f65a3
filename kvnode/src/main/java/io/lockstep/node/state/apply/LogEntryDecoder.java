package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.lockstep.proto.log.CommandBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Decodes a log entry, which consists of one format byte followed by a {@link CommandBatch}. A member that cannot
 * decode an entry must stop.
 */
public final class LogEntryDecoder {
    private static final byte FORMAT = 0x01;

    /**
     * How deeply messages may be nested. No entry reaches this limit, because {@code RequestValidator} enforces a far
     * lower one on requests.
     */
    static final int MAX_NESTED_MESSAGES = 1_000;

    /** Up to this size, even an entry of tiny events fits into the smallest heap when it is parsed whole. */
    private static final int LARGE_ENTRY_BYTES = 2 << 20;

    private LogEntryDecoder() {}

    /** @throws ApplyException this software can't execute the entry */
    public static CommandBatch decode(ByteBuffer entry) {
        if (!entry.hasRemaining()) {
            throw new ApplyException("the entry is empty");
        }
        ByteBuffer body = entry.duplicate();
        byte format = body.get();
        if (format != FORMAT) {
            throw new ApplyException("the entry has format " + format + ", this software reads format " + FORMAT
                    + ": update this node's software");
        }
        CommandBatch batch = parse(body);
        if (Integer.compareUnsigned(batch.getFeatureLevel(), FeatureLevel.SUPPORTED) > 0) {
            throw new ApplyException("the entry needs feature level "
                    + Integer.toUnsignedString(batch.getFeatureLevel()) + ", this software executes up to level "
                    + FeatureLevel.SUPPORTED + ": update this node's software");
        }
        return batch;
    }

    /** Returns the leader's time in an entry, or 0 if it has none. It does not parse the commands. */
    public static long timeMillis(ByteString entry) {
        try {
            long millis = 0;
            CodedInputStream in = entry.newCodedInput();
            in.skipRawBytes(1);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == CommandBatch.TIME_MILLIS_FIELD_NUMBER) {
                    millis = in.readInt64();
                } else {
                    in.skipField(tag);
                }
            }
            return millis;
        } catch (IOException e) {
            throw new ApplyException("the entry does not parse", e);
        }
    }

    private static CommandBatch parse(ByteBuffer body) {
        try {
            if (body.remaining() > LARGE_ENTRY_BYTES) {
                return LargeEntryParser.parse(
                        body.hasArray() ? UnsafeByteOperations.unsafeWrap(body) : ByteString.copyFrom(body));
            }
            CodedInputStream in = CodedInputStream.newInstance(body);
            in.setRecursionLimit(MAX_NESTED_MESSAGES);
            return CommandBatch.parseFrom(in);
        } catch (IOException e) {
            throw new ApplyException("the entry does not parse", e);
        }
    }
}
