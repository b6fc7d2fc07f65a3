package io.lockstep.node.serve.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.ResidentTable;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberHeapExchangeTest {
    @TempDir
    Path temp;

    private final Map<Long, MemberHeapExchange> running = new HashMap<>();
    private List<MemberRecord> members = List.of(member(1), member(2));
    private long nowNanos;
    private int calls;

    private static MemberRecord member(long id) {
        return MemberRecord.newBuilder()
                .setMemberId(id)
                .setName("n" + id)
                .setLearner(id == 2)
                .build();
    }

    private void start(long id, long heapMebibytes) {
        MemberHeapFile file = new MemberHeapFile(temp.resolve("heaps" + id), () -> true, Runnable::run);
        running.put(
                id,
                new MemberHeapExchange(
                        id, new MemberMemory(heapMebibytes << 20, heapMebibytes << 21), new Messenger(id), file));
        tick();
    }

    private void tick() {
        for (int round = 0; round < 2; round++) {
            nowNanos += TimeUnit.SECONDS.toNanos(2);
            running.values().forEach(each -> each.onTick(nowNanos, members));
        }
    }

    private String smallest(long leases) {
        return running.get(1L).heaps().smallest(ResidentTable.LEASES, leases).describe();
    }

    @Test
    void smallerLearner_isDownWhileTheLargeMemberRestarts_limitsUntilItReturnsLarger() {
        start(1, 4096);
        start(2, 1024);
        running.remove(2L);
        start(1, 4096);
        assertThat(smallest(5_000_000)).isEqualTo("member n2 with its heap of 1024 MiB");
        assertThat(running.get(1L).heaps().others().get(0).limitBytes()).isEqualTo(2048L << 20);

        start(2, 2048);
        assertThat(smallest(0)).isEqualTo("member n2 with its heap of 2048 MiB");

        calls = 0;
        tick();
        assertThat(calls).isZero();
    }

    @Test
    void memberThatWasNeverHeard_countsAsTheSmallestSize_unlessTheClusterHasOutgrownThat() throws IOException {
        Files.writeString(temp.resolve("heaps1"), "damaged");
        start(1, 4096);

        assertThat(smallest(400_000)).startsWith("member n2, whose heap counts as 192 MiB");
        assertThat(smallest(2_000_000)).startsWith("member n1 ");
    }

    @Test
    void memberThatIsRemoved_limitsNothing() {
        start(1, 4096);
        start(2, 192);

        members = members.subList(0, 1);
        tick();
        assertThat(smallest(0)).startsWith("member n1 ");
        assertThat(temp.resolve("heaps1")).isEmptyFile();
    }

    private final class Messenger implements PeerMessenger {
        private final long self;

        Messenger(long self) {
            this.self = self;
        }

        @Override
        public CompletableFuture<ByteString> call(long memberId, String kind, ByteString payload, Duration timeout) {
            calls++;
            return running.containsKey(memberId)
                    ? running.get(memberId).answer(self, payload)
                    : CompletableFuture.failedFuture(new KvException.Failed(KvError.TIMEOUT));
        }

        @Override
        public void notify(long memberId, String kind, ByteString payload) {}

        @Override
        public void handle(String kind, PeerMessenger.Handler handler) {}

        @Override
        public Executor currentEventLoop() {
            return Runnable::run;
        }
    }
}
