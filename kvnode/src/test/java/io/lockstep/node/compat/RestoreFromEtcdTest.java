package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.fixtures.EtcdBinary.Series;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a real etcd leaves behind is restored, and compared with that etcd key by key at every revision. */
@Tag("full")
@Timeout(600)
class RestoreFromEtcdTest {
    @TempDir
    Path temp;

    private void assertRestoredAs(Path data, List<String> responses) throws Exception {
        try (KvNode node = RestoredMember.from(data, Files.createTempDirectory(temp, "restored"))) {
            EtcdSample client = new EtcdSample(node.channel());
            assertThat(client.describe()).containsExactlyElementsOf(responses);
            client.logIn("reader").logIn("latecomer", "changed");
        }
    }

    @ParameterizedTest
    @EnumSource
    void snapshotAndDirectory_ofAKilledEtcd_haveAllThatItAcknowledged(Series series) throws Exception {
        try (ServerProcess etcd = EtcdRecording.start(EtcdBinary.orSkip(series))) {
            Path directory = etcd.location().directory().resolve("data");
            ManagedChannel channel = EtcdRecording.connect(etcd);
            try {
                EtcdSample sample = new EtcdSample(channel);
                sample.writeFirstPart();
                byte[] early = Files.readAllBytes(EtcdRecording.save(sample, temp.resolve("early.db")));
                sample.writeSecondPart();
                List<String> responses = sample.describe();
                Path snapshot = EtcdRecording.save(sample, temp.resolve("snapshot.db"));
                assertThatThrownBy(() ->
                                RestoredMember.into(temp.resolve("no"), false).from(directory))
                        .hasMessageContaining("is in use by a running etcd");
                etcd.process().destroyForcibly().waitFor();

                assertRestoredAs(snapshot, responses);
                assertRestoredAs(directory, responses);
                // Now the whole second part is only in the log.
                Files.write(directory.resolve("member/snap/db"), early);
                assertRestoredAs(directory, responses);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static RequestOp.Builder nested(RequestOp.Builder op) {
        return RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addSuccess(op));
    }

    @Test
    void snapshot_withAKeyChangedTwiceInARevision_readsTheSame_andCanFollowItsEtcd() throws Exception {
        try (ServerProcess etcd = EtcdRecording.start(Servers.etcdOrSkip())) {
            ManagedChannel channel = EtcdRecording.connect(etcd);
            try {
                EtcdSample source = new EtcdSample(channel);
                RequestOp.Builder put = RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(EtcdSample.text("k")));
                RequestOp.Builder delete = RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(EtcdSample.text("k")));
                TxnRequest putAndDelete = TxnRequest.newBuilder()
                        .addSuccess(nested(put))
                        .addSuccess(nested(delete))
                        .build();
                source.kv().txn(putAndDelete);
                source.put("k", "1", 0);
                source.put("k", "2", 0);
                source.kv().txn(putAndDelete);
                source.put("k", "3", 0);
                Path snapshot = EtcdRecording.save(source, temp.resolve("snapshot.db"));
                long last = source.put("k", "after the snapshot", 0);

                try (KvNode node = RestoredMember.from(
                        snapshot, temp.resolve("standby"), new HostPort("127.0.0.1", etcd.clientPort(), false))) {
                    EtcdSample standby = new EtcdSample(node.channel());
                    await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
                        for (long revision = 1; revision <= last; revision++) {
                            assertThat(standby.all(revision).getKvsList())
                                    .isEqualTo(source.all(revision).getKvsList());
                        }
                    });
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void snapshot_withTheAlarmCorrupt_isRefusedUnlessAccepted() throws Exception {
        try (ServerProcess etcd = EtcdRecording.start(Servers.etcdOrSkip())) {
            ManagedChannel channel = EtcdRecording.connect(etcd);
            try {
                EtcdSample source = new EtcdSample(channel);
                source.put("k", "1", 0);
                MaintenanceGrpc.newBlockingStub(channel)
                        .alarm(AlarmRequest.newBuilder()
                                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                                .setAlarm(AlarmType.CORRUPT)
                                .setMemberID(0xbad)
                                .build());
                Path snapshot = EtcdRecording.save(source, temp.resolve("snapshot.db"));
                Path data = temp.resolve("restored");

                assertThatThrownBy(() -> RestoredMember.into(data, false).from(snapshot))
                        .hasMessageContaining("CORRUPT for member bad");
                assertThat(RestoredMember.into(data, true).from(snapshot).getKeys())
                        .isEqualTo(1);
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
