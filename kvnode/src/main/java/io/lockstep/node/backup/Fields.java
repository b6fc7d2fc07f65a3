package io.lockstep.node.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.Set;

/** A protobuf message that is read by the numbers of its fields: etcd's own records, which are no part of its API. */
record Fields(UnknownFieldSet all) {
    static Fields of(ByteString message) throws InvalidProtocolBufferException {
        return new Fields(UnknownFieldSet.parseFrom(message));
    }

    Set<Integer> present() {
        return all.asMap().keySet();
    }

    /** 0 if the field is absent. */
    long number(int field) {
        List<Long> values = all.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.get(values.size() - 1);
    }

    /** Empty if the field is absent. */
    ByteString bytes(int field) {
        List<ByteString> values = all.getField(field).getLengthDelimitedList();
        return values.isEmpty() ? ByteString.EMPTY : values.get(values.size() - 1);
    }
}
