package io.lockstep.bench.micro;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.Origin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;

/** Log entries as the proposer makes them. */
final class SampleLogEntries {
    private static final byte FORMAT = 1;
    private static final int VALUE_BYTES = 256;

    private SampleLogEntries() {}

    static ByteString key(int number) {
        return ByteString.copyFrom(String.format("key-%09d", number), StandardCharsets.US_ASCII);
    }

    static Command put(int key, SplittableRandom random) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return Command.newBuilder()
                .setOrigin(Origin.newBuilder()
                        .setMemberId(DiskStateFixture.MEMBER)
                        .setBootId(1)
                        .setCounter(key))
                .setPut(PutRequest.newBuilder().setKey(key(key)).setValue(ByteString.copyFrom(value)))
                .build();
    }

    static Command compaction(long revision) {
        return Command.newBuilder()
                .setByCluster(true)
                .setCompaction(CompactionRequest.newBuilder().setRevision(revision))
                .build();
    }

    static ByteBuffer of(List<Command> commands) {
        CommandBatch batch = CommandBatch.newBuilder().addAllCommands(commands).build();
        ByteBuffer entry = ByteBuffer.allocate(1 + batch.getSerializedSize());
        entry.put(FORMAT);
        try {
            batch.writeTo(CodedOutputStream.newInstance(entry.array(), 1, batch.getSerializedSize()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return entry.rewind();
    }
}
