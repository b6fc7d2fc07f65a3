package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.proto.peer.Lane;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/** A leader's request that arrives when its follower has got further by other means. */
public record LateRequest(RaftConfig leader, RaftConfig follower, long term) {
    /** Sends so many empty entries from the start of the log, and returns the response. */
    public CompletableFuture<Message> sendFirstEntries(PeerTransport transport, int count) throws RemotingException {
        EntryMeta entry = EntryMeta.newBuilder()
                .setTerm(term)
                .setType(EntryType.ENTRY_TYPE_NO_OP)
                .setDataLen(0)
                .build();
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId(leader.groupId())
                .setServerId(PeerIds.text(leader.me().address()))
                .setPeerId(PeerIds.text(follower.me().address()))
                .setTerm(term)
                .setPrevLogTerm(0)
                .setPrevLogIndex(0)
                .setCommittedIndex(0)
                .addAllEntries(Collections.nCopies(count, entry))
                .setData(ByteString.EMPTY)
                .build();
        CompletableFuture<Message> response = new CompletableFuture<>();
        transport.send(
                follower.me().memberId(),
                Lane.APPEND,
                request,
                new PendingRequest(20_000, Runnable::run, (result, error) -> {
                    if (error == null) {
                        response.complete((Message) result);
                    } else {
                        response.completeExceptionally(error);
                    }
                }));
        return response;
    }
}
