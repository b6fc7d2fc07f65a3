package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Measures encoding and decoding a peer message with 20 KB of log entries. */
@State(Scope.Thread)
public class FrameBenchmark {
    private static final int BYTES = 20_000;

    private final Message request = AppendEntriesRequest.newBuilder()
            .setGroupId("group")
            .setServerId("127.0.0.1:2380")
            .setPeerId("127.0.0.1:2381")
            .setTerm(1)
            .setPrevLogTerm(1)
            .setPrevLogIndex(1_000_000)
            .setCommittedIndex(1_000_000)
            .setData(ByteString.copyFrom(new byte[BYTES]))
            .build();
    private final byte[] frame = FrameCodec.encode(1, request);

    @Benchmark
    public byte[] encode() {
        return FrameCodec.encode(1, request);
    }

    @Benchmark
    public Object decode() throws IOException {
        return FrameCodec.decode(frame);
    }
}
