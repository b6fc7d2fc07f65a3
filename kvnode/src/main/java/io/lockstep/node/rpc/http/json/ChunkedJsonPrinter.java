package io.lockstep.node.rpc.http.json;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.lockstep.node.state.mvcc.SpilledResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Converts a long response to JSON piece by piece, with the same result as {@link GatewayJson#print} for the whole
 * message. Short messages are printed by that method. Long ones are traversed field by field, which relies on their
 * fields being serialised in the order of their numbers. Only one thread may call at a time.
 */
public final class ChunkedJsonPrinter {
    private static final int PIECE_CHARS = 256 << 10;

    /** A message above this size is traversed instead of being parsed as a whole. */
    private static final int SHORT_BYTES = 64 << 10;

    /** A message that is being traversed. */
    private static final class Level {
        final Message prototype;

        /** The input limit of the enclosing message. */
        final int outerLimit;

        boolean begun;
        /** The repeated field whose JSON array is open, if any. */
        @Nullable
        FieldDescriptor repeated;

        Level(Message prototype, int outerLimit) {
            this.prototype = prototype;
            this.outerLimit = outerLimit;
        }
    }

    private final boolean strict;
    private final CodedInputStream in;
    private final Deque<Level> levels = new ArrayDeque<>();
    private final StringBuilder text = new StringBuilder("{");

    /**
     * @param strict whether to apply {@link ExtensionFieldFilter}; in a long response, only headers have extension fields
     */
    public ChunkedJsonPrinter(SpilledResponse response, Message prototype, boolean strict) {
        this.strict = strict;

        this.in = CodedInputStream.newInstance(Channels.newInputStream(response), SHORT_BYTES);
        levels.push(new Level(prototype, 0));
    }

    public boolean hasNext() {
        return !levels.isEmpty();
    }

    /** Returns the next piece, which is not empty. */
    public String next() {
        try {
            while (hasNext() && text.length() < PIECE_CHARS) {
                step(levels.element());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String piece = text.toString();
        text.setLength(0);
        return piece;
    }

    private void step(Level level) throws IOException {
        int tag = in.readTag();
        if (tag == 0) {
            closeArray(level);
            text.append('}');
            levels.pop();
            if (!levels.isEmpty()) {
                in.popLimit(level.outerLimit);
            }
            return;
        }
        FieldDescriptor field =
                level.prototype.getDescriptorForType().findFieldByNumber(WireFormat.getTagFieldNumber(tag));
        if (field == null) {
            in.skipField(tag);
        } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            begin(level, field);
            message(level, field);
        } else {
            begin(level, field);
            value(level, tag, field);
        }
    }

    /** Writes what precedes a value: a comma, and the field's name and opening bracket where needed. */
    private void begin(Level level, FieldDescriptor field) {
        boolean another = level.repeated == field;
        if (!another) {
            closeArray(level);
        }
        if (level.begun) {
            text.append(',');
        }
        level.begun = true;
        if (!another) {
            text.append('"').append(field.getName()).append("\":");
            if (field.isRepeated()) {
                text.append('[');
                level.repeated = field;
            }
        }
    }

    private void closeArray(Level level) {
        if (level.repeated != null) {
            text.append(']');
            level.repeated = null;
        }
    }

    private void message(Level level, FieldDescriptor field) throws IOException {
        Message.Builder builder = level.prototype.newBuilderForType().newBuilderForField(field);
        int length = in.readRawVarint32();
        if (length <= SHORT_BYTES) {
            Message whole = builder.mergeFrom(in.readRawBytes(length)).build();
            text.append(GatewayJson.print(strict ? ExtensionFieldFilter.without(whole) : whole));
        } else {
            text.append('{');
            levels.push(new Level(builder.getDefaultInstanceForType(), in.pushLimit(length)));
        }
    }

    /** Writes a scalar value, by printing a message with only this field and cutting the value out. */
    private void value(Level level, int tag, FieldDescriptor field) throws IOException {
        UnknownFieldSet.Builder one = UnknownFieldSet.newBuilder();
        one.mergeFieldFrom(tag, in);
        String json = GatewayJson.print(level.prototype
                .newBuilderForType()
                .mergeFrom(one.build().toByteString())
                .build());
        int bracket = field.isRepeated() ? 1 : 0;
        text.append(json, field.getName().length() + "{\"\":".length() + bracket, json.length() - 1 - bracket);
    }
}
