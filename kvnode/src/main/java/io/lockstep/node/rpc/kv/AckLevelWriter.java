package io.lockstep.node.rpc.kv;

import com.google.protobuf.Message;
import io.lockstep.api.Ack;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.audit.SecurityLog;
import io.lockstep.node.rpc.limit.GrowthInFlight;
import io.lockstep.node.rpc.limit.LargeRequestLimiter;
import io.lockstep.node.rpc.metrics.CallPhaseTimer.Phase;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.propose.AccessChangeLog;
import io.lockstep.node.serve.propose.CommandSubmitter;
import io.lockstep.node.state.apply.CommandKind;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.mvcc.ChangeStamp;
import io.lockstep.proto.log.BatchedWrite;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandOrBuilder;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The write path of the client port: submits a command, and answers once it has reached the requested {@link Ack}
 * level.
 */
public final class AckLevelWriter {
    /**
     * An acknowledged write.
     *
     * @param response null if the write was only accepted, so that its outcome is not known yet
     */
    public record AckedWrite(
            ResponseHeader header, @Nullable Message response) {
        /** Returns the response without its header, or {@code empty} if the write was only accepted. */
        public <M extends Message> M responseOr(M empty) {
            @SuppressWarnings("unchecked") // Each command has one response type.
            M typed = response == null ? empty : (M) response;
            return typed;
        }

        long responseBytes() {
            return response == null ? 0 : response.getSerializedSize();
        }
    }

    /** The size of a response that was not built is unknown, so this allows for one value of the largest default size. */
    private static final int REPEATED_RESPONSE_BYTES = 3 << 19;

    private final LargeRequestLimiter repeatedTxns;
    private final NodeServices services;
    private final ResponseHeaderFactory headers;
    private final CommandSubmitter submitter;
    private final Authorization authorization;
    private final CrossSiteAckWaiter siteAcks;
    private final GrowthInFlight grants = new GrowthInFlight();

    public AckLevelWriter(NodeServices services, ResponseHeaderFactory headers, Authorization authorization) {
        this.repeatedTxns = new LargeRequestLimiter(services.admission(), "repeated_txns");
        this.services = services;
        this.headers = headers;
        this.submitter = services.submitter();
        this.authorization = authorization;
        this.siteAcks = new CrossSiteAckWaiter(services);
    }

    public CompletableFuture<AckedWrite> submit(Command.Builder command, Ack ack, RpcCall call) {
        if (call.caller().requestId() != null && !command.hasBatch() && !command.hasLogIn()) {
            throw new KvException.Rejected(
                    KvError.BATCH_INVALID,
                    "lockstep-request-id is for put, delete, txn, add, and the grant and revoke of a lease: leave it out here");
        }
        KeyLengthLimit.check(command);
        return authorization
                .authorizeCommand(command, call)
                .thenCompose(signed ->
                        grants.during(LeaseCountLimit.grantsOf(signed), () -> submitSigned(signed, ack, call)));
    }

    /** Returns how many leases the unfinished writes may add. */
    public long grantsInFlight() {
        return grants.get();
    }

    private CompletableFuture<AckedWrite> submitSigned(Command.Builder command, Ack ack, RpcCall call) {
        if (call.isCancelled()) {
            throw new KvException.Failed(KvError.CANCELLED);
        }
        if (call.isExpired()) {
            throw new KvException.Failed(KvError.TIMEOUT);
        }
        if (command.getUser().isEmpty()) {
            command.setCaller(ChangeStamp.shortened(call.caller().name()));
        }
        CommandKind kind = CommandKind.of(command);
        submitter.requireWritable(kind);
        // Check the quota here, before proposing. The apply thread checks only the replicated alarm, so that all
        // members decide alike.
        long costBytes = kind.costBytes(command);
        if (costBytes > 0 && !services.quota().hasSpaceFor(costBytes)) {
            return noSpace(call);
        }
        if (ack == Ack.ACK_ACCEPTED) {
            return submitter
                    .accept(command, call.clientId(), call.deadlineNanos())
                    .thenApply(taken -> new AckedWrite(headers.ofAccepted(services.views()), null));
        }
        if (ack == Ack.ACK_SITES) {
            return siteAcks.submit(
                            command,
                            call,
                            () -> propose(command, call).thenApply(here -> {
                                call.phases().enter(Phase.OTHERS);
                                return here;
                            }))
                    .thenApply(write -> withMissingNoted(write, call));
        }
        CompletableFuture<AckedWrite> done = propose(command, call);
        return ack == Ack.ACK_ALL ? done.thenCompose(here -> awaitAllMembers(here, call)) : done;
    }

    private CompletableFuture<AckedWrite> propose(Command.Builder command, RpcCall call) {
        CompletableFuture<CommandResult> result = apply(command, call);
        if (command.hasTxn()) {
            result = result.thenCompose(first -> repeatIfUnanswered(first, command, call));
        }
        return result.thenApply(applied -> {
            call.phases().applied(applied.applyNanos());
            return done(applied);
        });
    }

    /**
     * In a herd of lost compare-and-swaps, most find no memory for the value that they return. That result means that
     * the transaction has changed nothing, so it waits for memory like a read, and runs once more.
     */
    private CompletableFuture<CommandResult> repeatIfUnanswered(
            CommandResult first, Command.Builder command, RpcCall call) {

        if (first.rejection() != KvError.TOO_MANY_REQUESTS || call.reservation() == null) {
            return CompletableFuture.completedFuture(first);
        }
        return repeatedTxns.during(
                call, () -> call.awaitMemory(REPEATED_RESPONSE_BYTES).thenCompose(reserved -> apply(command, call)));
    }

    private CompletableFuture<CommandResult> apply(Command.Builder command, RpcCall call) {
        call.phases().enter(Phase.LOG);
        long extensionNanos = mayTakeLong(command) ? call.maxExtensionNanos(LargeDeleteRangeHandler.TIMEOUT) : 0;
        String change = AccessChangeLog.describe(command);
        CompletableFuture<CommandResult> result = change == null
                ? submitter.propose(command, call.clientId(), call.deadlineNanos(), extensionNanos)
                : AccessChangeLog.byClient(
                        SecurityLog.caller(command.getUser(), call),
                        change,
                        () -> submitter.propose(command, call.clientId(), call.deadlineNanos(), extensionNanos));
        call.propagateCancellationTo(result);
        return result;
    }

    private static boolean mayTakeLong(CommandOrBuilder command) {
        for (BatchedWrite write : command.getBatch().getWritesList()) {
            if (mayTakeLong(write.getCommand())) {
                return true;
            }
        }
        return command.hasTxn() || !command.getDeleteRange().getRangeEnd().isEmpty();
    }

    private <R> CompletableFuture<R> noSpace(RpcCall call) {
        return services.quota().raiseAlarm(call.deadlineNanos()).thenApply(raised -> {
            throw new KvException.Rejected(KvError.NO_SPACE);
        });
    }

    private AckedWrite done(CommandResult result) {
        result.requireAccepted();
        return new AckedWrite(
                headers.of(result),
                Objects.requireNonNull(result.response(), "a result without response and rejection"));
    }

    /** Waits until all members have applied a write. The write is committed, so this never fails (invariant I16). */
    private CompletableFuture<AckedWrite> awaitAllMembers(AckedWrite here, RpcCall call) {
        call.phases().enter(Phase.OTHERS);
        CompletableFuture<List<Long>> missing =
                submitter.appliedEverywhere(call.clientId(), here.responseBytes(), call.deadlineNanos());
        return missing.thenApply(ids -> withMissingNoted(
                new AckedWrite(here.header().toBuilder().addAllAckMissing(ids).build(), here.response()), call));
    }

    private static AckedWrite withMissingNoted(AckedWrite write, RpcCall call) {
        call.acknowledgedWithout(write.header().getAckMissingList());
        return write;
    }
}
