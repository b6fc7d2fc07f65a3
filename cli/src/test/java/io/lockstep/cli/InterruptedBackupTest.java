package io.lockstep.cli;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member dies during a backup (vault #12168). */
@Tag("full")
@Timeout(180)
class InterruptedBackupTest {
    @TempDir
    Path temp;

    @Test
    void pipe_whoseMemberCrashes_failsAndItsPartIsRefused() throws IOException {
        assertPipeFails(cluster -> cluster.kill(0));
    }

    @Test
    @Tag("full") // keep-alives take 20 s to notice it
    void pipe_whoseMemberFallsSilent_failsInsteadOfWaitingForEver() throws IOException {
        assertPipeFails(cluster -> cluster.pause(0));
    }

    private void assertPipeFails(Consumer<EmbeddedCluster> fault) throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            byte[] value = new byte[1 << 20];
            for (int key = 0; key < 24; key++) { // more than the connection buffers
                new Random(key).nextBytes(value);
                KVGrpc.newBlockingStub(cluster.channel(0)).put(putRequest("k" + key, ByteString.copyFrom(value)));
            }
            ByteArrayOutputStream pipe = new ByteArrayOutputStream() {
                @Override
                public synchronized void write(byte[] bytes, int from, int length) {
                    if (size() == 0) {
                        fault.accept(cluster);
                    }
                    super.write(bytes, from, length);
                }
            };

            KvRun.Result saved = new KvRun(Map.of(), temp)
                    .run("", pipe, "snapshot", "save", "-", "--endpoints", cluster.endpoint(0));

            assertThat(saved.exitCode()).isOne();
            assertThat(saved.err()).contains("no backup was saved").doesNotContain("log-in");
            Path part = Files.write(temp.resolve("part.db"), pipe.toByteArray());
            assertThatThrownBy(() -> BackupReader.check(part, true)).hasMessageContaining("is cut off");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, Connection timed out", "false, its SHA-256 does not match"})
    void file_whoseDigestIsMissingOrWrong_staysAsItWas(boolean fails, String why) throws IOException {
        Server member = ServerBuilder.forPort(0)
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
                        response.onNext(RangeResponse.getDefaultInstance());
                        response.onCompleted();
                    }
                })
                .addService(new MaintenanceGrpc.MaintenanceImplBase() {
                    @Override
                    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> pieces) {
                        pieces.onNext(zeros(128 << 10));
                        if (fails) {
                            pieces.onError(
                                    Status.UNAVAILABLE.withDescription(why).asException());
                        } else {
                            pieces.onNext(zeros(32));
                            pieces.onCompleted();
                        }
                    }
                })
                .build()
                .start();
        try {
            Path file = Files.writeString(temp.resolve("backup.db"), "yesterday's");

            KvRun.Result saved = new KvRun(Map.of(), temp)
                    .run("snapshot", "save", "backup.db", "--endpoints", "127.0.0.1:" + member.getPort());

            assertThat(saved.exitCode()).isOne();
            assertThat(saved.err()).contains("no backup was saved", why).doesNotContain("log-in");
            assertThat(file).hasContent("yesterday's");
            assertThat(temp.toFile().list()).containsExactly("backup.db");
        } finally {
            member.shutdownNow();
        }
    }

    private static SnapshotResponse zeros(int bytes) {
        return SnapshotResponse.newBuilder()
                .setBlob(ByteString.copyFrom(new byte[bytes]))
                .build();
    }
}
