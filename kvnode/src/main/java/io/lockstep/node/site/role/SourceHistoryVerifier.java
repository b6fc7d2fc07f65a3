package io.lockstep.node.site.role;

import io.lockstep.node.site.follow.FollowException;
import io.lockstep.node.site.rules.SiteProbeResult;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.rules.SourceHistoryRules;
import io.lockstep.node.site.rules.SourceHistoryRules.Step;
import io.lockstep.node.site.rules.StandbyAuthRules;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.site.source.SiteStatusProbe;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceHeadRevision;
import io.lockstep.node.site.source.StandbyRegistration;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.timeline.SiteEndpoints;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the store at the source's address has this site's history, before this site accepts any change from it.
 * {@link SourceHistoryRules} makes the decision, and this class does the I/O.
 *
 * <p>This class also registers this site at the source. So the source knows every standby that has its data and could
 * be promoted, unless the registration failed. It then copies what must precede the keys: the users (see
 * {@link StandbyAuthRules}), and the rows of shared prefixes.
 */
public final class SourceHistoryVerifier {
    private static final long UNDO_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final LocalSiteContext self;
    private final StandbyRegistration registration;
    private final SourceUserCopier users;

    public SourceHistoryVerifier(LocalSiteContext self, RemoteSiteClients others, SourceUserCopier users) {
        this.users = users;
        this.self = self;
        this.registration = others.registration();
    }

    /**
     * Reads the disk on the calling thread, and then asks the source.
     *
     * @return the source's newest revision and timeline. Fails with {@link FollowException} if this site must not
     *     accept the source's changes
     */
    public CompletableFuture<SourceHeadRevision> verify(SourceClient client) {
        SiteState here;
        KeySampleComparison sample;
        try (ReadView view = self.views().get()) {
            here = self.stateIn(view);
            sample = new KeySampleComparison(view);
        }
        return SiteStatusProbe.probe(
                        client, SiteEndpoints.current(here.record().getSource()), SourceClient.RESPONSE_TIMEOUT)
                .thenCompose(new SourceProtectionProbe(
                        self, client, here.record().getSource().getProtection())::complete)
                .thenCompose(probe -> {
                    SiteState source = probe.site();
                    if (source == null) {
                        throw new FollowException(probe.failure());
                    }
                    source.tooOld().ifPresent(why -> {
                        throw new FollowException(why);
                    });
                    Step step = SourceHistoryRules.check(here, source, probe.serves());
                    boolean hasContent = here.revision() > TimelineLists.EMPTY
                            && !here.record().getCopyFirst();
                    CompletableFuture<SourceHeadRevision> checked = step instanceof Step.Proceed && hasContent
                            ? sample.compareWith(client)
                                    .thenCompose(found -> take(withContent(here, probe, found), here, source))
                            : take(step, here, source);
                    CompletableFuture<SourceHeadRevision> registered = StandbyRegistration.isPossibleAt(source)
                            ? checked.thenCompose(head -> registration
                                    .register(here.site(), client, source.record())
                                    .thenApply(done -> head))
                            : checked;
                    return registered.thenCompose(head -> adoptUsers(client, source)
                            .thenCompose(done -> users.copyBeforeKeys(client))
                            .thenRun(this::requireProtected)
                            .thenCompose(done -> new SourceShareCopier(self, client).copy())
                            .thenApply(done -> head));
                });
    }

    /** If the source denies this site its users, the operator stays free to create others here. */
    private CompletableFuture<?> adoptUsers(SourceClient client, SiteState source) {
        SetSite change = StandbyAuthRules.adoptUsers(self.state(), source, self.hasUsers())
                .orElse(null);
        if (change == null) {
            return CompletableFuture.completedFuture(null);
        }
        return SourceUserCopier.requireAllowed(client)
                .thenCompose(allowed -> self.propose(change))
                .handle((done, refused) -> null);
    }

    private void requireProtected() {
        StandbyAuthRules.hold(self.state()).ifPresent(why -> {
            throw new FollowException(why);
        });
    }

    private static Step withContent(SiteState here, SiteProbeResult probe, SourceHistoryRules.Content found) {
        return SourceHistoryRules.check(here, Objects.requireNonNull(probe.site()), probe.serves(), found);
    }

    private CompletableFuture<SourceHeadRevision> take(Step step, SiteState here, SiteState source) {
        if (step instanceof Step.Refuse refused) {
            return self.propose(refused.change()).thenCompose(done -> fail(refused.why()));
        }
        if (step instanceof Step.UndoCopy) {
            return self.undoCopy(here.record(), System.nanoTime() + UNDO_NANOS).thenCompose(done -> recheckSource());
        }
        if (!(step instanceof Step.Proceed proceed)) {
            return recheckSource();
        }
        if (!proceed.change().equals(SiteState.NO_CHANGE)) {
            // Propose the change to the site record, and end this attempt, so that the next one starts from the new
            // record. A rejection also means that the record has changed.
            return self.propose(proceed.change())
                    .handle((done, rejected) -> null)
                    .thenCompose(done -> recheckSource());
        }
        return CompletableFuture.completedFuture(new SourceHeadRevision(
                source.revision(),
                source.clusterId(),
                source.epoch(),
                source.isEtcd(),
                TimelineLists.newestId(source.timelines()),
                TermIdLists.at(source.record().getMarksList(), source.revision())));
    }

    private static CompletableFuture<SourceHeadRevision> recheckSource() {
        return CompletableFuture.failedFuture(FollowException.recheckSource());
    }

    private static CompletableFuture<SourceHeadRevision> fail(String why) {
        return CompletableFuture.failedFuture(new FollowException(why));
    }
}
