package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.rpc.port.TestPort;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.lease.LeaseTable;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.lockstep.node.state.mvcc.StoredKeys;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** There are several pages of leases, and one of them has many keys. */
class LongLeaseListsTest {
    private static final int COUNT = 2_000;
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(7).build();

    @TempDir
    Path temp;

    private TestPort port;
    private StoredKeys state;

    @BeforeEach
    void grant() throws IOException {
        port = new TestPort();
        state = new StoredKeys(temp.resolve("state"), 0, 0);
        state.changeLeases(table -> {
            for (int i = 1; i <= COUNT; i++) {
                table.grant(-i, 60);
                table.moved(
                        ByteString.copyFromUtf8("k" + i),
                        LeaseTable.Attachment.NONE,
                        new LeaseTable.Attachment(-1, 10));
            }
        });
    }

    @AfterEach
    void close() {
        state.close();
        port.close();
    }

    @Test
    void leases_beyondTheMemoryOfARead_goThroughAFile() throws IOException {
        assertThat(sameThroughFile(new LeaseListRead(port.node.leases)).getLeasesList())
                .hasSize(COUNT)
                .doesNotHaveDuplicates();
    }

    @Test
    void keys_beyondTheMemoryOfARead_goThroughAFile() throws IOException {
        var request =
                LeaseTimeToLiveRequest.newBuilder().setID(-1).setKeys(true).build();
        assertThat(sameThroughFile(new LeaseTimeToLiveRead(request, port.node.leases))
                        .getKeysCount())
                .isEqualTo(COUNT);
    }

    @Test
    void leases_removedDuringTheScan_areEachSeenOnce() {
        state.changeLeases(table -> {
            table.reader().withoutKeys().forEach(lease -> table.remove(lease.id()));
            assertThat(table.reader().all().transform(Lease::id)).containsExactly(-1L);
        });
    }

    private <R extends Message> R sameThroughFile(ReadExecutor.Body<R> read) throws IOException {
        try (ReadView view = state.view();
                SpilledResponse spilled =
                        read.write(view, HEADER, ResponseSpillFile.create(temp.resolve("answer"), bytes -> {}))) {
            R whole = read.readWithin(view, HEADER, 1 << 20);
            assertThat(read.readWithin(view, HEADER, 64 << 10)).isNull();
            assertThat(Channels.newInputStream(spilled).readAllBytes()).isEqualTo(whole.toByteArray());
            return whole;
        }
    }
}
