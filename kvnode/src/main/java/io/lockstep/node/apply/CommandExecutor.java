package io.lockstep.node.apply;

import com.google.protobuf.Message;
import io.lockstep.node.auth.AuthTable;
import io.lockstep.node.auth.LeaseKeys;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.lease.LeaseLimits;
import io.lockstep.node.lease.LeaseTable;
import io.lockstep.node.mvcc.MvccWriter;
import io.lockstep.node.mvcc.TxnReads;
import io.lockstep.node.share.ShareTable;
import io.lockstep.node.storage.ApplyBatch;
import io.lockstep.proto.log.Command;
import org.jspecify.annotations.Nullable;

/**
 * Executes one command atomically: a rejected command changes nothing. The command's row in {@link CommandKind} calls
 * back into this class to do the work.
 */
@ApplyThread
final class CommandExecutor {
    /** The outcome of a command; see {@link CommandResult}. The response may be incomplete if no answer was wanted. */
    record Outcome(@Nullable Message response, @Nullable KvError rejection, String detail, TxnReads reads) {}

    private final StateSetup setup;
    private final MvccWriter writer;
    private final KeyCommands keys;
    private final LeaseCommands leases;
    private final MemberCommands members;
    private final Alarms alarms;
    private final AuthTable auth;
    private final SiteCommands sites;
    private final ShareCommands shares;
    private final LeaseKeys leaseKeys;
    /** An empty set of reads, shared by all commands except transactions. */
    private final TxnReads noReads;

    /** The term of the log entry that holds the current command. */
    private long term;
    /** Whether this node answers the current command. If not, the response omits previous values and range results. */
    private boolean answered;

    private TxnReads reads;

    CommandExecutor(StateSetup setup, ApplyBatch batch, MvccWriter writer) {
        LeaseTable leaseTable =
                new LeaseTable(batch, LeaseLimits.of(setup.limits().batch().commandChangeBytes()));
        this.setup = setup;
        this.writer = writer;
        this.keys = new KeyCommands(writer, leaseTable);
        this.leases = new LeaseCommands(leaseTable, writer, setup.listener().leases());
        this.members = new MemberCommands(batch);
        this.alarms = new Alarms(batch);
        this.auth = new AuthTable(batch);
        this.sites = new SiteCommands(
                batch,
                new SourceChanges(
                        writer, new SourceLeases(batch, setup.listener().leases())),
                setup.config().clusterId());
        this.shares = new ShareCommands(batch, writer);
        this.leaseKeys = leaseTable.reader()::nextKey;
        this.noReads = new TxnReads(writer, setup.nanoTime());
        this.reads = noReads;
    }

    /**
     * @param entryTerm the term of the log entry that holds the command
     * @param wantsAnswer whether this node answers the command, and so needs the complete response
     */
    Outcome execute(Command command, long entryTerm, boolean wantsAnswer) {
        term = entryTerm;
        answered = wantsAnswer;
        reads = command.hasTxn() ? new TxnReads(writer, setup.nanoTime()) : noReads;
        try {
            alarms.requireAllowed(command);
            sites.requireAllowed(command);
            CommandAccess.check(command, auth.permissions(), leaseKeys);
            Message response = CommandKind.of(command).execute(this, command);
            writer.keepCommand();
            shares.table().keepCommand();
            return new Outcome(response, response == null ? KvError.ANSWER_LOST : null, "", reads);
        } catch (KvException.Rejected e) {
            writer.dropCommand();
            shares.table().dropCommand();
            String detail = e.error().detailIn(String.valueOf(e.getMessage()));
            return new Outcome(null, e.error(), detail, reads);
        }
    }

    Message put(Command command) {
        Message response = keys.put(command.getPut(), answered).build();
        shares.recordWrites(command);
        return response;
    }

    Message deleteRange(Command command) {
        if (command.hasDeletionBounds()) {
            shares.requireNoSharedKeys(command.getDeleteRange());
            return keys.deleteLarge(command.getDeleteRange(), command.getDeletionBounds())
                    .build();
        }
        Message response = keys.deleteRange(command.getDeleteRange(), answered).build();
        shares.recordWrites(command);
        return response;
    }

    @Nullable
    Message txn(Command command) {
        Message response = new TxnExecution(writer, keys, reads, answered).execute(command.getTxn());
        shares.recordWrites(command);
        return response;
    }

    Message setSite(Command command) {
        shares.beforeRoleChange(command.getSetSite(), sites.record());
        return sites.set(command.getSetSite());
    }

    Message changeShare(Command command) {
        return shares.change(command, sites.record());
    }

    ShareTable shares() {
        return shares.table();
    }

    KeyCommands keys() {
        return keys;
    }

    LeaseCommands leases() {
        return leases;
    }

    MemberCommands members() {
        return members;
    }

    Alarms alarms() {
        return alarms;
    }

    AuthTable auth() {
        return auth;
    }

    SiteCommands sites() {
        return sites;
    }

    long term() {
        return term;
    }
}
