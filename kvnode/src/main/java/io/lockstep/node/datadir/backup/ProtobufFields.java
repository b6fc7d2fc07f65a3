package io.lockstep.node.datadir.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.Set;

/**
 * A protobuf message that is read by field number. It serves for etcd's internal records, which have no schema here.
 */
record ProtobufFields(UnknownFieldSet all) {
    static ProtobufFields of(ByteString message) throws InvalidProtocolBufferException {
        return new ProtobufFields(UnknownFieldSet.parseFrom(message));
    }

    Set<Integer> present() {
        return all.asMap().keySet();
    }

    /** Returns a varint field, or 0 if it is absent. */
    long number(int field) {
        List<Long> values = all.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.get(values.size() - 1);
    }

    /** Returns a length-delimited field, or an empty string if it is absent. */
    ByteString bytes(int field) {
        List<ByteString> values = all.getField(field).getLengthDelimitedList();
        return values.isEmpty() ? ByteString.EMPTY : values.get(values.size() - 1);
    }
}
