package io.lockstep.node.serve.members;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.MemberHeaps;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The heap size and the memory limit that a member reports to the other members. */
public record MemberMemory(long heapBytes, long limitBytes) {
    private static final int ENCODED_BYTES = 2 * Long.BYTES;

    /** Decodes a report. Any bytes after the known sizes are ignored, so that a later release can report more. */
    static Optional<MemberMemory> decode(ByteString message) {
        ByteBuffer sizes = message.asReadOnlyByteBuffer();
        return sizes.remaining() < ENCODED_BYTES
                ? Optional.empty()
                : Optional.of(new MemberMemory(sizes.getLong(), sizes.getLong()));
    }

    ByteString encode() {
        return ByteString.copyFrom(ByteBuffer.allocate(ENCODED_BYTES)
                .putLong(heapBytes)
                .putLong(limitBytes)
                .flip());
    }

    MemberHeaps.Heap reportedBy(String member) {
        return new MemberHeaps.Heap(member, heapBytes, limitBytes, true);
    }
}
