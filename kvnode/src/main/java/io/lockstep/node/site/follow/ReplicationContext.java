package io.lockstep.node.site.follow;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.TermIdLists;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The context of one attempt to follow: this site, its source, and the record that links them.
 *
 * @param record this site's record when the attempt began; a change of role, epoch, source or timeline ends the attempt
 * @param silence outlives the attempt
 */
record ReplicationContext(
        LocalStandbyNode local,
        SourceClient source,
        SiteRecord record,
        LeaseTtlCache leases,
        WatchSilenceBackoff silence) {
    private static final long PROPOSAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    boolean isCurrent(SiteRecord now) {
        return now.getRole() == record.getRole()
                && now.getEpoch() == record.getEpoch()
                && now.getSource().equals(record.getSource())
                && SiteRecords.followedTimeline(now) == timeline()
                && SiteRecords.followedTermIds(now).isEmpty() == (termIdOf(Long.MAX_VALUE) == 0)
                && (record.getCopyFirst() || !now.getCopyFirst());
    }

    /** A refusal by the source may be what has changed its stored protection, so that does not make the refusal obsolete. */
    boolean differsAtMostInProtection(SiteRecord now) {
        Site.Builder source = now.getSource().toBuilder().clearProtection();
        if (record.getSource().hasProtection()) {
            source.setProtection(record.getSource().getProtection());
        }
        return isCurrent(now.toBuilder().setSource(source).build());
    }

    /** Returns the newest timeline that this site knew when the attempt began. Each command carries it. */
    long timeline() {
        return SiteRecords.followedTimeline(record);
    }

    /** Returns the term id that this site knew for a revision when the attempt began; 0 if it knew none. */
    long termIdOf(long revision) {
        return TermIdLists.at(SiteRecords.followedTermIds(record), revision);
    }

    /** Proposes a command. The future fails with {@link KvException} unless the command is known to be applied. */
    CompletableFuture<CommandResult> propose(Command.Builder command) {
        return local.propose(command.setByCluster(true), System.nanoTime() + PROPOSAL_NANOS)
                .thenApply(result -> {
                    result.requireAccepted();
                    return result;
                });
    }

    /** Whether this site was too busy to accept a command. If so, the command had no effect and may be retried. */
    static boolean isTooBusy(Throwable failure) {
        return KvException.causeOf(failure) instanceof KvException.Failed refused
                && refused.error() == KvError.TOO_MANY_REQUESTS;
    }

    Command.Builder command(Place.Builder piece) {
        return Command.newBuilder()
                .setPlace(piece.setEpoch(record.getEpoch())
                        .setTimeline(timeline())
                        .setMark(termIdOf(piece.getCopiedRevision())));
    }

    /** Proposes a piece of a copy, blocks until it is applied, and returns the resulting record. */
    SiteRecord place(Place.Builder piece) throws InterruptedException {
        return (SiteRecord) Objects.requireNonNull(
                BlockingWait.await(propose(command(piece))).response());
    }
}
