package io.lockstep.node.site;

import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Prepares a promotion: an operator makes this site lead with the data that it has, because its source is lost. The
 * source may have used the next revisions for changes that never arrived, so this site skips them. That way no revision
 * names different changes at the two sites.
 */
public final class Promotion {
    /** The gap must exceed the number of revisions that a source can write after its last contact with this site. */
    private static final long SKIPPED_REVISIONS = 1_000_000_000;

    /** A copy is undone in steps of this many changes, so that other commands can run in between. */
    private static final int UNDONE_AT_ONCE = 10_000;

    private static final Duration ANSWER = Duration.ofSeconds(2);

    private final ThisSite self;
    private final FollowedSite others;
    private final TakeOver takeOver;

    public Promotion(ThisSite self, FollowedSite others, TakeOver takeOver) {
        this.self = self;
        this.others = others;
        this.takeOver = takeOver;
    }

    /**
     * @param force whether to promote even if the source still answers, or a copy of it is incomplete
     * @return the change to propose; if it fails with a {@link io.lockstep.node.error.KvException}, the role is
     *     unchanged, but an incomplete copy may be partly undone
     */
    public CompletableFuture<SetSite> prepare(boolean force, long deadlineNanos) {
        SiteRecord site = self.record();
        if (site.getRole() == Role.LEADS) {
            return CompletableFuture.completedFuture(ThisSite.NO_CHANGE);
        }
        boolean incomplete = site.getCopiedRevision() > 0 || site.getCopyFirst();
        if (incomplete && !force) {
            return OtherSite.refused("the copy of the other site is incomplete; with force it is undone, and this site"
                    + " leads with what it had before");
        }
        return others.client()
                .map(source -> decide(source, site, force, deadlineNanos))
                .orElseGet(() -> CompletableFuture.completedFuture(lead(site, 0)))
                .thenCompose(change -> withoutCopy(site, deadlineNanos).thenApply(undone -> change));
    }

    /** Rolls back an incomplete copy, if there is one. */
    private CompletableFuture<?> withoutCopy(SiteRecord site, long deadlineNanos) {
        if (site.getCopiedRevision() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        if (deadlineNanos - System.nanoTime() < 0) {
            return CompletableFuture.failedFuture(new KvException.Failed(
                    KvError.SITE_NOT_READY, "the incomplete copy is being undone: repeat the request to continue"));
        }
        Place undo = Place.newBuilder()
                .setEpoch(site.getEpoch())
                .setCopiedRevision(site.getCopiedRevision())
                .setUndoChanges(UNDONE_AT_ONCE)
                .build();
        return self.log()
                .propose(Command.newBuilder().setByCluster(true).setPlace(undo), deadlineNanos)
                .thenCompose(done -> done.response() instanceof SiteRecord after
                        ? withoutCopy(after, deadlineNanos)
                        : OtherSite.refused("this site has changed meanwhile: repeat the request"));
    }

    private CompletableFuture<SetSite> decide(SourceClient client, SiteRecord site, boolean force, long deadlineNanos) {
        return OtherSite.ask(client, ANSWER)
                .handle((source, failure) -> {
                    if (failure != null) {
                        return isLost(failure) || force
                                ? CompletableFuture.completedFuture(lead(site, 0))
                                : OtherSite.<SetSite>refused(stillAnswers(OtherSite.reason(failure)));
                    }
                    if (force) {
                        return CompletableFuture.completedFuture(
                                lead(site, source.record().getEpoch()));
                    }
                    if (source.hasYieldedTo(self.clusterId(), site.getEpoch())) {
                        return takeOver.prepare(deadlineNanos); // completing the planned switch loses nothing
                    }
                    return source.leads()
                            ? unlessItLeads(client, site, source)
                            : OtherSite.<SetSite>refused(
                                    "the site that this one follows does not lead: " + source.whoLeadsIt());
                })
                .thenCompose(Function.identity());
    }

    /**
     * Promotes this site unless the source can still serve a linearizable read. Its status is not enough: a surviving
     * member of a lost site also reports that its site leads.
     */
    private static CompletableFuture<SetSite> unlessItLeads(SourceClient client, SiteRecord site, OtherSite source) {
        return client.newest(ANSWER).handle((newest, failure) -> {
            if (newest == null && isLost(failure)) {
                return lead(site, source.record().getEpoch());
            }
            throw OtherSite.refusal(
                    stillAnswers(newest == null ? OtherSite.reason(failure) : "revision " + newest.revision()));
        });
    }

    private static boolean isLost(Throwable failure) {
        Status.Code code = SourceClient.codeOf(failure);
        return code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED;
    }

    private static String stillAnswers(String what) {
        return "the site that this one follows still answers (" + what + "): switch without loss by \"kv site switch\","
                + " or use force";
    }

    /** @param sourceEpoch the source's epoch, or 0 if unknown */
    private static SetSite lead(SiteRecord site, long sourceEpoch) {
        return ThisSite.changeOf(site)
                .setLead(Lead.newBuilder()
                        .setEpoch(Math.max(site.getEpoch(), sourceEpoch) + 1)
                        .setAllLeases(true) // the source may have revoked the leases that have no keys here
                        .setSkippedRevisions(SKIPPED_REVISIONS))
                .build();
    }
}
