package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides whether to refuse or trim an AppendEntries request that begins with the very first entry of the log. The
 * request is refused if this member must start from a snapshot, and trimmed if a snapshot already covers some of its
 * entries.
 *
 * @param needsSnapshot whether this member is unable to start from the first entry, because it lacks the state with
 *     which the initial members started, such as a restored backup
 * @param snapshotIndex the index of the last entry in this member's newest snapshot, or 0 if it has no snapshot
 */
public record FirstEntryAppendFilter(BooleanSupplier needsSnapshot, LongSupplier snapshotIndex) {
    /**
     * Removes from the request the entries that the snapshot already covers. A request that begins with the first entry
     * may arrive after a snapshot was installed, and it still passes JRaft's check of the previous entry. JRaft would
     * treat each entry that it has already truncated as a conflict, and append all of them again. Refusing the request
     * would not help, because the leader would resend it.
     */
    AppendEntriesRequest afterSnapshot(AppendEntriesRequest request) {
        long covered = snapshotIndex.getAsLong();
        if (covered == 0 || covered >= request.getEntriesCount()) {
            return request; // JRaft ignores a request that has only applied entries
        }
        List<EntryMeta> dropped = request.getEntriesList().subList(0, (int) covered);
        long droppedBytes = dropped.stream().mapToLong(EntryMeta::getDataLen).sum();
        return request.toBuilder()
                .setPrevLogIndex(covered)
                .setPrevLogTerm(dropped.get(dropped.size() - 1).getTerm())
                .clearEntries()
                .addAllEntries(request.getEntriesList().subList(dropped.size(), request.getEntriesCount()))
                .setData(request.getData().substring((int)
                        Math.min(droppedBytes, request.getData().size())))
                .build();
    }
}
