package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.lockstep.api.mvcc.Event;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.PlacedChanges;
import java.io.IOException;
import java.util.Set;

/**
 * Parses a large log entry without decoding all the events in it. Such events occur at a standby site, whose log
 * contains each revision of the site that it follows as a list of events.
 *
 * <p><b>Problem.</b> A revision of 8 MiB may contain 700,000 events, which would take 120 MB of heap if they were all
 * parsed.
 *
 * <p><b>Rule.</b> Only the first event is parsed, and the others remain slices of the entry's bytes. The slices are
 * stored as protobuf unknown fields under the field number of the events, so the message still serializes to the same
 * command. Use {@link RevisionEvents} to read the events.
 */
final class LargeEntryParser {
    /** A smaller message is parsed whole. */
    private static final int LARGE_BYTES = 16 << 10;

    /** The messages on the way from a batch to the events. */
    private static final Set<Descriptor> CONTAINERS = Set.of(
            Command.getDescriptor(), Follow.getDescriptor(), Place.getDescriptor(), PlacedChanges.getDescriptor());

    private LargeEntryParser() {}

    static CommandBatch parse(ByteString body) throws IOException {
        return (CommandBatch) parse(body, CommandBatch.newBuilder());
    }

    private static Message parse(ByteString encoded, Message.Builder message) throws IOException {
        UnknownFieldSet.Builder events = UnknownFieldSet.newBuilder();
        CodedInputStream in = encoded.newCodedInput();
        while (!in.isAtEnd()) {
            int start = in.getTotalBytesRead();
            int tag = in.readTag();
            ByteString content = readContent(in, tag, encoded);
            FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null || field.getType() != FieldDescriptor.Type.MESSAGE) {
                merge(encoded.substring(start, in.getTotalBytesRead()), message);
            } else if (field.getMessageType().equals(Event.getDescriptor())
                    && message.getRepeatedFieldCount(field) > 0) {
                events.mergeLengthDelimitedField(field.getNumber(), content);
            } else if (content.size() < LARGE_BYTES || !CONTAINERS.contains(field.getMessageType())) {
                merge(encoded.substring(start, in.getTotalBytesRead()), message);
            } else if (field.isRepeated()) {
                message.addRepeatedField(field, parse(content, message.newBuilderForField(field)));
            } else {
                message.setField(field, parse(content, message.newBuilderForField(field)));
            }
        }
        return message.mergeUnknownFields(events.build()).build();
    }

    /** Skips over a field, and returns its content if the field is length-delimited. */
    private static ByteString readContent(CodedInputStream in, int tag, ByteString encoded) throws IOException {
        if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            in.skipField(tag);
            return ByteString.EMPTY;
        }
        int length = in.readRawVarint32();
        in.skipRawBytes(length);
        return encoded.substring(in.getTotalBytesRead() - length, in.getTotalBytesRead());
    }

    private static void merge(ByteString field, Message.Builder message) throws IOException {
        CodedInputStream in = field.newCodedInput();
        in.setRecursionLimit(LogEntryDecoder.MAX_NESTED_MESSAGES);
        message.mergeFrom(in);
    }
}
