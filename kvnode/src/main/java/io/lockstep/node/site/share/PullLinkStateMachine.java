package io.lockstep.node.site.share;

import io.lockstep.node.error.KvException;
import io.lockstep.node.state.share.PageMergePrecheck;
import io.lockstep.node.state.share.PullRules;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this site asks one peer for a page of one prefix, and which pages it proposes. It has no thread and no
 * clock.
 *
 * <p>The link keeps no position of its own. Each request continues where the replicated record stands, so a new leader,
 * a lost response and a proposal with an unknown outcome all need the same remedy: ask again. A page whose request no
 * longer fits the record is dropped.
 *
 * <p>At most one pull and one merge are in flight. They overlap only while the peer has more pages. Otherwise the next
 * pull waits for the merge, and the changes that the peer makes meanwhile share one page.
 *
 * <p>The peer answers after a linearizable barrier. So once a complete page is merged, this site has every write that
 * the peer had acknowledged when the request was sent. The time since then is the link's proven staleness bound.
 */
final class PullLinkStateMachine {
    /** The peer holds an idle pull this long. The bound of an idle link is between one and two of these waits. */
    static final long WAIT_MILLIS = 400;

    /** The minimum interval between two requests, if the first one returned nothing. */
    static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LinkHealth health;

    /** The record as of the last call of {@link #onRecord}. */
    private Share share;

    private Peer peer;
    private @Nullable Asked pulling;
    private @Nullable Fetched waiting;
    private @Nullable Fetched merging;
    private @Nullable LongSupplier proven;
    private long notBeforeNanos;

    /** Whether the page in {@link #merging} is to be proposed again after the pause. */
    private boolean repeats;

    /** @param ageMillis returns how long ago the request was sent, or a negative number if that can't be proven */
    private record Asked(PullRequest request, long nanos, LongSupplier ageMillis) {}

    private record Fetched(Asked asked, Page page) {}

    PullLinkStateMachine(Share share, Peer peer, LinkHealth health, long nowNanos) {
        this.share = share;
        this.peer = peer;
        this.health = health;
        this.notBeforeNanos = nowNanos;
    }

    /** Updates the record. Call this before any other method, whenever the record may have changed. */
    void onRecord(Share newShare, Peer newPeer, long nowNanos) {
        boolean restarts = newShare.getOrigin() != share.getOrigin();
        if (restarts) {
            proven = null;
        }
        if (restarts || !newPeer.equals(peer)) {
            notBeforeNanos = nowNanos; // an operator may have removed the cause of a failure
        }
        if (newPeer.getCut()) {
            LinkFailure cut = LinkFailureClassifier.cut(newPeer);
            health.onNoResponse(cut);
            health.onTrouble(cut);
        } else if (peer.getCut()) {
            health.onHealed();
        }
        share = newShare;
        peer = newPeer;
    }

    private boolean isOpen() {
        return !peer.getCut();
    }

    /**
     * Returns the request to send now, if any. Its outcome must be reported.
     *
     * @param ageMillis measures the time since a moment before the request is sent
     */
    Optional<PullRequest> nextPull(long nowNanos, LongSupplier ageMillis) {
        if (!isOpen() || pulling != null || waiting != null || nowNanos - notBeforeNanos < 0) {
            return Optional.empty();
        }
        Peer from = peer;
        if (merging != null) {
            Page page = merging.page();
            if (page.getComplete() || page.getOrigin() != peer.getOrigin() || page.getAfter() != peer.getPosition()) {
                return Optional.empty();
            }
            from = peer.toBuilder()
                    .setPosition(page.getUpTo())
                    .setHead(page.getHead())
                    .build();
        }
        // Without a staleness bound, or after a failure, even an empty response is useful.
        long waitMillis = proven == null || health.hasTrouble() ? 0 : WAIT_MILLIS;
        PullRequest request = PullRules.request(share, from).toBuilder()
                .setWaitMillis(waitMillis)
                .build();
        pulling = new Asked(request, nowNanos, ageMillis);
        return Optional.of(request);
    }

    void onPage(Page page, long nowNanos) {
        if (!page.getPrefix().equals(share.getPrefix()) || !page.getSite().equals(peer.getSite())) {
            onPullFailed(LinkFailureClassifier.ofForeignPage(peer), nowNanos);
            return;
        }
        if (!page.hasHead()) {
            onPullFailed(LinkFailureClassifier.ofPageWithoutHead(peer), nowNanos);
            return;
        }
        waiting = new Fetched(Objects.requireNonNull(pulling), page);
        pulling = null;
        Peer known = page.getReceiver();
        long merged = known.getOrigin() == share.getOrigin() ? known.getPosition() : -1;
        health.onPeerAt(merged, merged < share.getSequence(), page.getFull(), nowNanos);
        health.onResponse(nowNanos);
    }

    void onPullFailed(LinkFailure failure, long nowNanos) {
        Asked asked = Objects.requireNonNull(pulling);
        pulling = null;
        if (fitsRecord(asked)) {
            health.onNoResponse(failure);
            pause(failure, nowNanos);
        }
    }

    /** Returns the page to propose now, if any. Its outcome must be reported. */
    Optional<Page> nextMerge(long nowNanos, long wallMillis) {
        if (repeats && nowNanos - notBeforeNanos >= 0) {
            repeats = false;
            return Optional.of(Objects.requireNonNull(merging).page());
        }
        Fetched next = waiting;
        if (next == null || merging != null) {
            return Optional.empty();
        }
        waiting = null;
        if (!fitsRecord(next.asked())) {
            return Optional.empty();
        }
        if (!PullRules.changesAnything(share, next.page())) {
            notBeforeNanos = next.asked().nanos() + IDLE_NANOS;
            settle(next);
            return Optional.empty();
        }
        try {
            // Only a link that has failed pays for checking a page twice.
            if (health.hasTrouble()) {
                PageMergePrecheck.requireAccepted(share, next.page(), wallMillis);
            }
        } catch (KvException.Rejected refusal) {
            pause(LinkFailureClassifier.ofMerge(peer, refusal), nowNanos);
            return Optional.empty();
        }
        merging = next;
        return Optional.of(next.page());
    }

    /** Whether a page has arrived, and is neither merged nor dropped yet. */
    boolean holdsPage() {
        return waiting != null || merging != null;
    }

    void onMerged() {
        settle(Objects.requireNonNull(merging));
        merging = null;
    }

    void onMergeFailed(LinkFailure failure, long nowNanos) {
        Asked asked = Objects.requireNonNull(merging).asked();
        // If the record has changed, an earlier proposal or an operator has made this page obsolete. That is not a
        // failure.
        boolean fits = fitsRecord(asked);
        // An overloaded site admits writes first come, first served. So retry the same page: while it was being fetched
        // again, this site's clients would starve the link.
        repeats = fits && failure.kind() == LinkFailure.Kind.BUSY;
        if (!repeats) {
            merging = null;
        }
        if (fits) {
            pause(failure, nowNanos);
        }
    }

    private boolean fitsRecord(Asked asked) {
        PullRequest then = asked.request();
        PullRequest now = PullRules.request(share, peer);
        return isOpen()
                && then.getOrigin() == now.getOrigin()
                && then.getKnown().getOrigin() == now.getKnown().getOrigin()
                && then.getKnown().getPosition() == now.getKnown().getPosition();
    }

    /** Updates the staleness bound if the record shows that this site has merged all of a complete page. */
    private void settle(Fetched done) {
        Page page = done.page();
        if (!isOpen()) {
            return;
        }
        health.onProgress();
        if (page.getComplete() && page.getOrigin() == peer.getOrigin() && page.getUpTo() <= peer.getPosition()) {
            proven = done.asked().ageMillis();
        }
    }

    private void pause(LinkFailure failure, long nowNanos) {
        health.onTrouble(failure);
        notBeforeNanos = nowNanos + health.nextPauseNanos(failure);
    }

    LinkStatusSnapshot status(long nowNanos) {
        return new LinkStatusSnapshot(health.link(peer.getSite(), nowNanos), proven);
    }
}
