package io.lockstep.node.boot.wiring;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.rpc.MemberListRelay;
import io.lockstep.node.serve.propose.AccessChangeLog;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberList;
import io.lockstep.proto.log.MemberRecord;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Both ends of the {@link MemberListRelay}. Talos lists the members and updates a moved member's address through that
 * member itself, which receives no log until the update is made.
 */
record MemberListRelayAdapter(NodeConfig config, StorageStage storage, ReplicationStage replication)
        implements MemberListRelay {
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    @Override
    public KvException refusal() {
        return new KvException.Failed(
                KvError.ADDRESS_UNLISTED, "use another member. " + storage.identity.adviceIfUnlisted(config));
    }

    /** Tries the members in turn, while the call has certainly had no effect. Members before 0.9.0 don't know it. */
    @Override
    public CompletableFuture<MemberList> send(Command command, long deadlineNanos) {
        CompletableFuture<ByteString> response = CompletableFuture.failedFuture(refusal());
        for (MemberRecord member : members().getMembersList()) {
            response = response.exceptionallyCompose(failure -> isFailed(failure)
                    ? call(member.getMemberId(), command, deadlineNanos)
                    : CompletableFuture.failedFuture(failure));
        }
        return response.exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(isFailed(failure) ? refusal() : failure))
                .thenApply(list -> parse(MemberList.parser(), list));
    }

    private static boolean isFailed(Throwable failure) {
        return KvException.causeOf(failure) instanceof KvException.Failed;
    }

    private CompletableFuture<ByteString> call(long memberId, Command command, long deadlineNanos) {
        Duration left = Duration.ofNanos(Math.max(1_000_000, deadlineNanos - System.nanoTime()));
        return replication.group.messenger().call(memberId, PeerMessenger.MEMBER_LIST, command.toByteString(), left);
    }

    /** Handles another member's call, on an event loop. */
    CompletableFuture<ByteString> respond(long fromMemberId, ByteString payload) {
        Command command = parse(Command.parser(), payload);
        long deadlineNanos = System.nanoTime() + WAIT_NANOS;
        CompletableFuture<?> done = replication.gate.awaitCluster(deadlineNanos);
        if (command.hasUpdateMember()) {
            done = done.thenCompose(current -> update(fromMemberId, command, deadlineNanos))
                    .thenAccept(CommandResult::requireAccepted);
        }
        return done.thenApply(current -> members().toByteString());
    }

    private CompletableFuture<CommandResult> update(long fromMemberId, Command command, long deadlineNanos) {
        return AccessChangeLog.byClient(
                "a client of member " + Long.toHexString(fromMemberId)
                        + (command.getUser().isEmpty() ? "" : " as " + command.getUser()),
                String.valueOf(AccessChangeLog.describe(command)),
                () -> replication.proposer.propose(command.toBuilder(), deadlineNanos));
    }

    private MemberList members() {
        try (ReadView view = storage.view()) {
            return MemberList.newBuilder().addAllMembers(view.members()).build();
        }
    }

    private static <M> M parse(Parser<M> parser, ByteString bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
