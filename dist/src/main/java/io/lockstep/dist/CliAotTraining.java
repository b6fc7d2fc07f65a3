package io.lockstep.dist;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.Kv;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.StatusLine;
import io.lockstep.cli.command.TerminalDetector;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The training run for the command line's class archive (CDS or AOT cache). It runs the most common commands once
 * against a fake server, so that the JVM can archive the classes that they load.
 */
public final class CliAotTraining {
    private static final KeyValue KEY_VALUE = KeyValue.newBuilder()
            .setKey(RawArgumentBytes.of("greeting"))
            .setValue(RawArgumentBytes.of("hello"))
            .setCreateRevision(2)
            .setModRevision(2)
            .setVersion(1)
            .build();
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(2).setRaftTerm(1).build();

    private CliAotTraining() {}

    public static void main(String[] arguments) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new FakeServer())
                .build()
                .start();
        Path folder = Files.createTempDirectory("kv-rehearsal");
        Path cluster = Files.createDirectory(folder.resolve(LocalClusterFile.FOLDER));
        new LocalClusterFile("rehearsal", List.of(server.getPort())).write(cluster);
        try (PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true)) {
            Console console =
                    new Console(new ByteArrayInputStream(new byte[0]), nowhere, nowhere, Map.of(), folder, false);
            StatusLine line = new StatusLine(nowhere);
            TerminalDetector.prepare();
            Kv.run(
                    new String[] {"get", "greeting"},
                    new Console(console.in(), line.sharedWith(nowhere), line, Map.of(), folder, true));
            Kv.run(new String[] {"get", "greeting"}, console);
            Kv.run(new String[] {"get", "greeting", "-w", "json"}, console);
            Kv.run(new String[] {"put", "greeting", "hello"}, console);
            Kv.run(new String[] {"put", "greeting", "hello", "--prev-kv"}, console);
            Kv.run(new String[] {"put", "greeting"}, console);
            Kv.run(new String[] {"get", "--nonsense"}, console);
            Kv.run(new String[] {"help"}, console);
            Kv.run(new String[] {"help", "get"}, console);
            Kv.run(new String[] {"version"}, console);
        } finally {
            server.shutdownNow();
            for (Path path : List.of(cluster.resolve(LocalClusterFile.FILE), cluster, folder)) {
                Files.delete(path);
            }
        }
    }

    private static final class FakeServer extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            answer.onNext(RangeResponse.newBuilder()
                    .setHeader(HEADER)
                    .addKvs(KEY_VALUE)
                    .setCount(1)
                    .build());
            answer.onCompleted();
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            answer.onNext(PutResponse.newBuilder()
                    .setHeader(HEADER)
                    .setPrevKv(KEY_VALUE)
                    .build());
            answer.onCompleted();
        }
    }
}
