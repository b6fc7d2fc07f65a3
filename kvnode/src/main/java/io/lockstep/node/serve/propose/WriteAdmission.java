package io.lockstep.node.serve.propose;

import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandOrBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a command may enter the {@link SendQueue}. The send queue does not distinguish between clients, so it is
 * kept short. During a burst, the remaining writes wait here instead.
 *
 * <p>Commands are admitted from three separate budgets, so that an overload of writes neither causes leases to expire
 * nor keeps clients from releasing locks:
 *
 * <ul>
 *   <li>Ordinary writes of clients share the {@link AdaptivePendingLimit}. A large write counts as several writes.
 *   <li>Log-ins and small writes that release something, such as a lease or a lock's key, use a reserve if the first
 *       budget is exhausted.
 *   <li>The node's own commands, which include the batches of keep-alives, never wait here: they are admitted or
 *       refused at once. The components that send these commands limit and retry them, and the commands of a standby
 *       site must stay in order.
 * </ul>
 *
 * <p>Any thread may call this class.
 */
final class WriteAdmission {
    static final int RESERVED = 256;

    /** A large write counts as one write for every this many bytes. */
    private static final int UNIT_BYTES = 4 << 10;

    /**
     * Even the lowest limit admits this many bytes. With fewer, a node on a slow link would refuse writes that it could
     * commit in time.
     */
    private static final int MIN_BYTES = 4 << 20;

    private static final Duration MAX_WAIT = Duration.ofSeconds(4);
    private static final ClientId KEEP_ALIVES = new ClientId("", "this member's keep-alives");

    private final ProposerLimits.Admission limits;
    private final Budget writes;
    private final Budget reserve;
    private final Budget own;
    private final LongAdder delayed = new LongAdder();

    /** Written by the node's clock, read by callers. */
    private volatile Load load;

    /**
     * How much load the write path can accept at the moment.
     *
     * @param limit how many of the clients' writes may be admitted
     * @param lost how many additional writes may be admitted, to replace those whose connection to the leader broke
     * @param delayNanos see {@link SendWindow#delayNanos}
     * @param applyLags whether the apply thread is too far behind the log
     */
    record Load(int limit, long lost, long delayNanos, boolean applyLags) {}

    WriteAdmission(ProposerLimits.Admission limits, int firstLimit, AdmissionControl control) {
        this.limits = limits;
        this.load = new Load(firstLimit, 0, 0, false);
        writes = control.newBudget(
                "writes", new BudgetLimits(firstLimit, limits.maxCalls(), limits.maxBytes(), MAX_WAIT));
        reserve = control.newBudget(
                "reserved_writes", new BudgetLimits(RESERVED, limits.maxCalls(), limits.maxBytes() / 8, MAX_WAIT));
        own = control.newBudget("member_writes", BudgetLimits.withoutQueue(limits.maxBytes()));
    }

    void update(Load now) {
        load = now;
        writes.resize(now.applyLags ? 0 : Math.min(limits.maxCalls(), now.limit + now.lost));
        reserve.resize(Math.min(Math.max(RESERVED, limits.maxCalls()), RESERVED + now.lost));
    }

    /** Returns null if the command can't start at once; {@link #await} must then follow. */
    @Nullable
    Permit tryAdmit(Command.Builder command, ClientId client, int bytes) {
        if (!client.equals(ClientId.NODE)) {
            return writes.tryAcquire(client, weight(bytes));
        }
        long weight = Math.max(bytes, limits.maxBytes() / limits.maxCalls());
        if (command.hasRenewLeases()) {
            return own.tryAcquire(KEEP_ALIVES, weight);
        }
        return load.applyLags ? null : own.tryAcquire(client, weight);
    }

    /** See {@link Budget#acquire}. */
    CompletableFuture<Permit> await(Command.Builder command, ClientId client, Proposal call) {
        if (client.equals(ClientId.NODE)) {
            return CompletableFuture.failedFuture(own.refuse(client));
        }
        delayed.increment();
        // A write that starts too late for its commit would end with an unknown outcome, and not with a refusal.
        long commitNanos = Math.min(
                AdaptivePendingLimit.TARGET_NANOS + load.delayNanos, (call.deadlineNanos - call.arrivedNanos) / 2);
        Budget budget = call.bytes <= UNIT_BYTES && mayUseReserve(command) ? reserve : writes;
        return budget.acquire(client, weight(call.bytes), call.bytes, call.deadlineNanos - commitNanos);
    }

    /**
     * Returns how many writes a command of this size counts as. The number of bytes per counted write grows when the
     * limit is low. It shrinks when the limit is high, which bounds the memory of the admitted writes. No write counts
     * as more than a quarter of the limit, so large and small writes never lock each other out.
     */
    long weight(int bytes) {
        int limit = load.limit;
        long unit = Math.min(Math.max(UNIT_BYTES, MIN_BYTES / limit), limits.maxBytes() / 3 / limit + 1);
        return Math.max(1, Math.min((bytes + unit - 1) / unit, limit / 4));
    }

    /**
     * Returns whether the command may use the reserve. The deletion of a single key may, because that is how clients
     * release a lock, resign from an election and leave a queue. A log-in may, because clients must log in before they
     * can renew a lease. The revocation of a lease may use the reserve too.
     */
    private static boolean mayUseReserve(CommandOrBuilder command) {
        if (command.hasBatch()) {
            return command.getBatch().getWritesList().stream().allMatch(write -> mayUseReserve(write.getCommand()));
        }
        return command.hasLeaseRevoke()
                || command.hasLogIn()
                || (command.hasDeleteRange()
                        && command.getDeleteRange().getRangeEnd().isEmpty())
                || (command.hasTxn() && deletesOneKey(command.getTxn()));
    }

    private static boolean deletesOneKey(TxnRequest txn) {
        if (txn.getSuccessCount() != 1
                || txn.getFailureCount() > 0
                || txn.getCompareList().stream()
                        .anyMatch(compare -> !compare.getRangeEnd().isEmpty())) {
            return false;
        }
        RequestOp only = txn.getSuccess(0);
        return only.hasRequestDeleteRange()
                && only.getRequestDeleteRange().getRangeEnd().isEmpty();
    }

    /** How many client writes have found their budget exhausted since the node started. */
    long delayed() {
        return delayed.sum();
    }
}
