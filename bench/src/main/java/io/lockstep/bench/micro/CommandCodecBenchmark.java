package io.lockstep.bench.micro;

import com.google.protobuf.CodedInputStream;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Measures encoding a put of 256 bytes into a log entry, and decoding it. */
@State(Scope.Thread)
public class CommandCodecBenchmark {
    private static final int COMMANDS = 64;

    private final List<Command> commands = new ArrayList<>();
    private final ByteBuffer entry;

    /** Prepares the commands and their entry. */
    public CommandCodecBenchmark() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < COMMANDS; i++) {
            commands.add(SampleLogEntries.put(i, random));
        }
        entry = SampleLogEntries.of(commands);
    }

    @Benchmark
    @OperationsPerInvocation(COMMANDS)
    public ByteBuffer encode() {
        return SampleLogEntries.of(commands);
    }

    @Benchmark
    @OperationsPerInvocation(COMMANDS)
    public CommandBatch decode() throws IOException {
        ByteBuffer body = entry.duplicate();
        body.get();
        return CommandBatch.parseFrom(CodedInputStream.newInstance(body));
    }
}
