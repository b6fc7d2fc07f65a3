package io.lockstep.node.serve.members;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.serve.propose.AccessChangeLog;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberList;
import io.lockstep.proto.log.MemberRecord;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The only access to the cluster that a node has while the member list lacks its address. Talos lists the members and
 * updates a moved member's address through that member itself, which receives no log until the update is made. This
 * class is both ends of the relay, and any thread may call it.
 *
 * @param advice says what an operator can do about the unlisted address
 */
public record MemberListRelay(LocalMember member, Supplier<String> advice) {
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Returns the error for all other calls. */
    public KvException refusal() {
        return new KvException.Failed(KvError.ADDRESS_UNLISTED, "use another member. " + advice.get());
    }

    /**
     * Asks another member for the cluster's current member list. Tries the members in turn, while the call has certainly
     * had no effect.
     *
     * @param command an authorized update of this member, which is made first; or the default instance
     */
    public CompletableFuture<MemberList> send(Command command, long deadlineNanos) {
        CompletableFuture<ByteString> response = CompletableFuture.failedFuture(refusal());
        for (MemberRecord other : member.members()) {
            response = response.exceptionallyCompose(failure -> isFailed(failure)
                    ? call(other.getMemberId(), command, deadlineNanos)
                    : CompletableFuture.failedFuture(failure));
        }
        return response.exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(isFailed(failure) ? refusal() : failure))
                .thenApply(list -> LocalMember.parse(MemberList.parser(), list));
    }

    private static boolean isFailed(Throwable failure) {
        return KvException.causeOf(failure) instanceof KvException.Failed;
    }

    private CompletableFuture<ByteString> call(long memberId, Command command, long deadlineNanos) {
        Duration left = Duration.ofNanos(Math.max(1_000_000, deadlineNanos - System.nanoTime()));
        return member.messenger().call(memberId, PeerMessenger.MEMBER_LIST, command.toByteString(), left);
    }

    /** Handles another member's call, on an event loop. */
    CompletableFuture<ByteString> respond(long fromMemberId, ByteString payload) {
        Command command = LocalMember.parse(Command.parser(), payload);
        long deadlineNanos = System.nanoTime() + WAIT_NANOS;
        CompletableFuture<?> done = member.gate().awaitCluster(deadlineNanos);
        if (command.hasUpdateMember()) {
            done = done.thenCompose(current -> update(fromMemberId, command, deadlineNanos))
                    .thenAccept(CommandResult::requireAccepted);
        }
        return done.thenApply(current ->
                MemberList.newBuilder().addAllMembers(member.members()).build().toByteString());
    }

    private CompletableFuture<CommandResult> update(long fromMemberId, Command command, long deadlineNanos) {
        return AccessChangeLog.byClient(
                "a client of member " + Long.toHexString(fromMemberId)
                        + (command.getUser().isEmpty() ? "" : " as " + command.getUser()),
                String.valueOf(AccessChangeLog.describe(command)),
                () -> member.proposer().propose(command.toBuilder(), deadlineNanos));
    }
}
