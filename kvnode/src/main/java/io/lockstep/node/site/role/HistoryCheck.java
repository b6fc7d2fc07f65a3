package io.lockstep.node.site.role;

import io.lockstep.node.site.follow.FollowException;
import io.lockstep.node.site.rules.SiteAnswer;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.rules.SourceRules;
import io.lockstep.node.site.rules.SourceRules.Step;
import io.lockstep.node.site.source.FollowedSite;
import io.lockstep.node.site.source.Introduction;
import io.lockstep.node.site.source.Newest;
import io.lockstep.node.site.source.SiteQuery;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.timeline.Marks;
import io.lockstep.proto.timeline.Timelines;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the store at the source's address has this site's history, before this site accepts any change from it.
 * {@link SourceRules} makes the decision, and this class does the I/O.
 *
 * <p>This class also registers this site at the source. So the source knows every standby that has its data and could
 * be promoted, unless the registration failed. It then copies the rows of shared prefixes, which must precede the keys.
 */
public final class HistoryCheck {
    private static final long UNDO_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ThisSite self;
    private final Introduction introduction;

    public HistoryCheck(ThisSite self, FollowedSite others) {
        this.self = self;
        this.introduction = others.introduction();
    }

    /**
     * Reads the disk on the calling thread, and then asks the source.
     *
     * @return the source's newest revision and timeline. Fails with {@link FollowException} if this site must not
     *     accept the source's changes
     */
    public CompletableFuture<Newest> verify(SourceClient client) {
        SiteState here;
        ContentSample sample;
        try (ReadView view = self.views().get()) {
            here = self.stateIn(view);
            sample = new ContentSample(view);
        }
        return SiteQuery.look(client, here.record().getSource().getEndpointsList(), SourceClient.ANSWER_TIMEOUT)
                .thenCompose(look -> {
                    SiteState source = look.site();
                    if (source == null) {
                        throw new FollowException(look.failure());
                    }
                    Step step = SourceRules.check(here, source, look.serves());
                    boolean hasContent =
                            here.revision() > Timelines.EMPTY && !here.record().getCopyFirst();
                    CompletableFuture<Newest> checked = step instanceof Step.Proceed && hasContent
                            ? sample.compareWith(client)
                                    .thenCompose(found -> take(withContent(here, look, found), here, source))
                            : take(step, here, source);
                    CompletableFuture<Newest> registered = Introduction.isPossibleAt(source)
                            ? checked.thenCompose(newest -> introduction
                                    .introduce(here.site(), client, source.record())
                                    .thenApply(done -> newest))
                            : checked;
                    return registered.thenCompose(
                            newest -> new SourceShares(self, client).copy().thenApply(done -> newest));
                });
    }

    private static Step withContent(SiteState here, SiteAnswer look, SourceRules.Content found) {
        return SourceRules.check(here, Objects.requireNonNull(look.site()), look.serves(), found);
    }

    private CompletableFuture<Newest> take(Step step, SiteState here, SiteState source) {
        if (step instanceof Step.Refuse refused) {
            return self.propose(refused.change()).thenCompose(done -> fail(refused.why()));
        }
        if (step instanceof Step.UndoCopy) {
            return self.undoCopy(here.record(), System.nanoTime() + UNDO_NANOS).thenCompose(done -> fail(""));
        }
        if (!(step instanceof Step.Proceed proceed)) {
            return fail("");
        }
        if (!proceed.change().equals(SiteState.NO_CHANGE)) {
            // Propose the change to the site record, and end this attempt, so that the next one starts from the new
            // record. A rejection also means that the record has changed.
            return self.propose(proceed.change())
                    .handle((done, rejected) -> null)
                    .thenCompose(done -> fail(""));
        }
        return CompletableFuture.completedFuture(new Newest(
                source.revision(),
                source.clusterId(),
                source.epoch(),
                source.software() == SiteState.Software.ETCD,
                Timelines.newestId(source.timelines()),
                Marks.at(source.record().getMarksList(), source.revision())));
    }

    private static CompletableFuture<Newest> fail(String why) {
        return CompletableFuture.failedFuture(new FollowException(why));
    }
}
