package io.lockstep.bench.micro;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.PutOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Compares calls that use the Java client's own types with raw protobuf calls, against an in-process server. */
@State(Scope.Thread)
public class ClientBenchmark {
    private static final String PREFIX = "team-a/";
    private static final ByteString KEY = ByteString.copyFromUtf8(PREFIX + "jobs/1");
    private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(100));

    private final Server server;
    private final ManagedChannel channel;
    private final KvClient client;
    private final Keyspace keys;

    /** Starts the server. */
    public ClientBenchmark() {
        String name = InProcessServerBuilder.generateName();
        server = start(name);
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
        client = KvClient.builder()
                .callbackExecutor(Runnable::run)
                .channels(List.of(channel))
                .build();
        keys = client.keys().withPrefix(PREFIX);
    }

    private static Server start(String name) {
        try {
            return InProcessServerBuilder.forName(name)
                    .directExecutor()
                    .addService(new SameResponses())
                    .build()
                    .start();
        } catch (IOException impossible) {
            throw new UncheckedIOException("the null server did not start on a free port", impossible);
        }
    }

    /** A server that answers every read with the same key. */
    private static final class SameResponses extends KVGrpc.KVImplBase {
        private static final RangeResponse FOUND = RangeResponse.newBuilder()
                .setCount(1)
                .addKvs(KeyValue.newBuilder().setKey(KEY).setValue(VALUE).setModRevision(7))
                .build();

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
            response.onNext(FOUND);
            response.onCompleted();
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> response) {
            response.onNext(PutResponse.getDefaultInstance());
            response.onCompleted();
        }
    }

    /** Stops the client and the server. */
    @TearDown
    public void close() {
        client.close();
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Benchmark
    public String getRaw() {
        RangeRequest request = RangeRequest.newBuilder().setKey(KEY).build();
        return client.raw().range(request).join().getKvs(0).getValue().toStringUtf8();
    }

    @Benchmark
    public String getText() {
        return keys.get("jobs/1").orElseThrow();
    }

    @Benchmark
    public Object putRaw() {
        return client.raw()
                .put(PutRequest.newBuilder().setKey(KEY).setValue(VALUE).build())
                .join();
    }

    @Benchmark
    public Object putText() {
        return keys.put("jobs/1", VALUE, PutOptions.DEFAULT);
    }
}
