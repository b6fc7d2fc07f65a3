package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Message;
import io.lockstep.proto.peer.Call;
import io.lockstep.proto.peer.CallReply;
import io.lockstep.proto.peer.Hello;
import io.lockstep.proto.peer.HelloReply;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The type of the message in a frame's body. The numbers are part of the wire format, so never change or reuse a
 * number.
 *
 * <p>Only messages of these types are parsed. Of JRaft's requests, the list includes only the six that consensus needs.
 * JRaft's administrative requests have no number, so nobody can send them to a member.
 */
enum MessageType {
    HELLO(1, Hello.getDefaultInstance()),
    HELLO_REPLY(2, HelloReply.getDefaultInstance()),
    CALL(3, Call.getDefaultInstance()),
    CALL_REPLY(4, CallReply.getDefaultInstance()),
    APPEND_ENTRIES(16, RpcRequests.AppendEntriesRequest.getDefaultInstance()),
    APPEND_ENTRIES_REPLY(17, RpcRequests.AppendEntriesResponse.getDefaultInstance()),
    REQUEST_VOTE(18, RpcRequests.RequestVoteRequest.getDefaultInstance()),
    REQUEST_VOTE_REPLY(19, RpcRequests.RequestVoteResponse.getDefaultInstance()),
    INSTALL_SNAPSHOT(20, RpcRequests.InstallSnapshotRequest.getDefaultInstance()),
    INSTALL_SNAPSHOT_REPLY(21, RpcRequests.InstallSnapshotResponse.getDefaultInstance()),
    GET_FILE(22, RpcRequests.GetFileRequest.getDefaultInstance()),
    GET_FILE_REPLY(23, RpcRequests.GetFileResponse.getDefaultInstance()),
    TIMEOUT_NOW(24, RpcRequests.TimeoutNowRequest.getDefaultInstance()),
    TIMEOUT_NOW_REPLY(25, RpcRequests.TimeoutNowResponse.getDefaultInstance()),
    // 26 and 27 are reserved for JRaft's ReadIndex messages, which are not used.
    PING(28, RpcRequests.PingRequest.getDefaultInstance()),
    ERROR_REPLY(29, RpcRequests.ErrorResponse.getDefaultInstance());

    private static final Map<Integer, MessageType> BY_NUMBER =
            Arrays.stream(values()).collect(Collectors.toMap(type -> type.number, Function.identity()));
    private static final Map<Class<?>, MessageType> BY_CLASS =
            Arrays.stream(values()).collect(Collectors.toMap(type -> type.prototype.getClass(), Function.identity()));

    private final int number;
    private final Message prototype;

    MessageType(int number, Message prototype) {
        this.number = number;
        this.prototype = prototype;
    }

    int number() {
        return number;
    }

    Message prototype() {
        return prototype;
    }

    static @Nullable MessageType of(int number) {
        return BY_NUMBER.get(number);
    }

    static MessageType of(Message message) {
        MessageType type = BY_CLASS.get(message.getClass());
        if (type == null) {
            throw new IllegalArgumentException(message.getClass().getName() + " is not a message of the peer protocol");
        }
        return type;
    }
}
