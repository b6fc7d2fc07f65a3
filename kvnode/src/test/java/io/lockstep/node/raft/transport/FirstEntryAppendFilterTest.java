package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirstEntryAppendFilterTest {
    /** Each entry's term is the length of its data. */
    private static AppendEntriesRequest request(long previousIndex, long previousTerm, String... entries) {
        AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("leader")
                .setPeerId("follower")
                .setTerm(9)
                .setCommittedIndex(3)
                .setPrevLogIndex(previousIndex)
                .setPrevLogTerm(previousTerm)
                .setData(ByteString.copyFromUtf8(String.join("", entries)));
        List.of(entries)
                .forEach(data -> request.addEntries(EntryMeta.newBuilder()
                        .setType(EntryType.ENTRY_TYPE_DATA)
                        .setTerm(data.length())
                        .setDataLen(data.length())));
        return request.build();
    }

    @Test
    void afterSnapshot_dropsTheCoveredEntriesWithTheirData() {
        AppendEntriesRequest all = request(0, 0, "a", "bbb", "cccc");

        assertThat(new FirstEntryAppendFilter(() -> false, () -> 2).afterSnapshot(all))
                .isEqualTo(request(2, 3, "cccc"));
        assertThat(new FirstEntryAppendFilter(() -> false, () -> 0).afterSnapshot(all))
                .isSameAs(all);
        assertThat(new FirstEntryAppendFilter(() -> false, () -> 3).afterSnapshot(all))
                .isSameAs(all);
    }
}
