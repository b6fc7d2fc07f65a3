package io.lockstep.node.site.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvException;
import io.lockstep.node.site.rules.SimulatedStore.Change;
import io.lockstep.node.site.rules.SourceHistoryRules.Step;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the members of simulated sites do without being asked. Each method stands for one shell of the package, and
 * leaves every decision to the real rules. Invariants T1, T2 and T4 are checked where content changes.
 */
final class SimulatedMachines {
    final Random random;
    final List<SimulatedStore> stores = new ArrayList<>();
    /** Directed links that are cut, as "from>to". */
    final Set<String> cuts = new HashSet<>();

    long nowMillis = 1_800_000_000_000L;

    /** Proposals that are still on their way to the log. */
    private final List<Runnable> late = new ArrayList<>();

    private final Set<List<Long>> written = new HashSet<>();
    private final Set<Long> writtenAfterPromotions = new HashSet<>();

    SimulatedMachines(Random random) {
        this.random = random;
    }

    SimulatedStore at(Site site) {
        return stores.stream()
                .filter(store -> store.address.equals(site.getEndpoints(0)))
                .findAny()
                .orElseThrow();
    }

    boolean reaches(SimulatedStore from, SimulatedStore to) {
        return from.runs && to.runs && !cuts.contains(from.address + ">" + to.address);
    }

    SiteProbeResult probe(SimulatedStore from, Site site) {
        SimulatedStore other = at(site);
        if (!reaches(from, other)) {
            return new SiteProbeResult(SiteProbeResult.Reachability.SILENT, null, "no answer in time");
        }
        if (other.leads() && !other.checked) {
            askPeers(other);
        }
        if (other.leads() && site.equals(from.record.getSource())) {
            from.heardRevision = other.revision;
        }
        return SiteProbeResult.at(other.state(), other.leads());
    }

    /** The clocks of two sites differ by less than half a second, and steps are at least a second apart. */
    Timeline fresh() {
        return Timeline.newBuilder()
                .setId(random.nextLong() | 1)
                .setStartedMillis(nowMillis + random.nextInt(400))
                .build();
    }

    /** Applies a change now or, sometimes, after the next step. A rejection changes nothing. */
    private void propose(SimulatedStore store, SetSite change, boolean mayBeLate) {
        Runnable apply = () -> {
            try {
                store.apply(change, nowMillis);
            } catch (KvException rejected) {
                // The next poll decides again.
            }
        };
        if (mayBeLate && random.nextInt(4) == 0) {
            late.add(apply);
        } else {
            apply.run();
        }
    }

    List<Runnable> takeLate() {
        List<Runnable> taken = List.copyOf(late);
        late.clear();
        return taken;
    }

    /** As {@code TimelineInitializer}. */
    void begin(SimulatedStore store) {
        boolean isDue = store.record.getTimelinesCount() > 0
                ? TimelineLists.awaitsId(store.record.getTimelinesList())
                : store.leads();
        if (isDue) {
            propose(store, beginning(store), false);
        }
    }

    SetSite beginning(SimulatedStore store) {
        return store.state()
                .change()
                .setBegin(fresh().toBuilder().setParentRevision(store.bootstrapRevision))
                .build();
    }

    /** As {@code SiteLeadershipGuard} and {@code RemoteSitePoller}. */
    void askPeers(SimulatedStore store) {
        store.checked = true;
        for (Site listed : store.leads() ? SiteRecords.sitesKnownTo(store.record) : List.<Site>of()) {
            SimulatedStore other = at(listed);
            if (!reaches(store, other)) {
                continue;
            }
            SiteState here = store.state();
            store.fence.onResponse(here, other.state(), nanos());
            switch (CompetingLeaderRules.verdict(here, listed, other.state())) {
                case NONE, REPORT -> {}
                case FORGET -> propose(store, CompetingLeaderRules.forget(here, listed), false);
                case GIVE_WAY -> giveWay(store, other);
                case STOP_IT -> {
                    if (CompetingLeaderRules.mustStepDown(other.state(), here)) {
                        giveWay(other, store);
                    }
                }
            }
        }
    }

    private void giveWay(SimulatedStore store, SimulatedStore other) {
        store.reign.gaveWay = other.leads() && other.reign == store.reign.replaced;
        propose(store, CompetingLeaderRules.stepDown(store.state(), other.state()), false);
    }

    private long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }

    @Nullable
    Site unconfirmed(SimulatedStore store) {
        return store.fence.unconfirmed(store.record, nanos());
    }

    /** Whether a write would be acknowledged now. */
    boolean accepts(SimulatedStore store) {
        if (store.runs && (!store.checked || unconfirmed(store) != null)) {
            askPeers(store);
        }
        return store.runs && store.leads() && unconfirmed(store) == null;
    }

    boolean write(SimulatedStore store) {
        if (!accepts(store)) {
            return false;
        }
        if (store.record.getMarkedTerm() == 0) {
            store.record = SiteRecords.withTermId(store.record, random.nextLong() | 1, store.revision)
                    .setMarkedTerm(1)
                    .build();
        }
        store.content = new Change(store.content, ++store.revision);
        long timeline = TimelineLists.newestId(store.record.getTimelinesList());
        assertThat(timeline == 0
                        || written.add(
                                List.of(timeline, TermIdLists.newestId(store.record.getMarksList()), store.revision)))
                .as("T4: a timeline and a revision name one change")
                .isTrue();
        assertThat(!store.reign.byPromotion || writtenAfterPromotions.add(store.revision))
                .as("T4: promotions share no revision")
                .isTrue();
        return true;
    }

    /** Allows a site whose disk is set back to use these revisions again. */
    void release(long after, long upTo) {
        writtenAfterPromotions.removeIf(revision -> revision > after && revision <= upTo);
    }

    OperatorAdvice advice(SimulatedStore store) {
        SiteState here = store.state();
        SiteProbeResult probe = probe(store, store.record.getSource());
        List<SiteProbeResult> others = NextSourceSelector.candidates(here, probe).stream()
                .map(site -> probe(store, site))
                .toList();
        return new OperatorAdvice(here, probe, others, store.heardRevision);
    }

    String stall(SimulatedStore store) {
        return store.stalled && store.record.getRole() == Role.FOLLOWS ? "the disk is full" : "";
    }

    /** As {@code SourceSitePoller}. */
    void poll(SimulatedStore store, boolean mayBeLate) {
        if (store.leads()) {
            return;
        }
        OperatorAdvice seen = advice(store);
        SiteState here = seen.local();
        SiteState source = seen.sourceProbe().site();
        assertThat(seen.refusesSource() && here.record().getRole() != Role.FOLLOWS)
                .as("only a standby has a source to refuse")
                .isFalse();
        if (here.record().getPromoting()) {
            finishPromotion(store, seen.sourceProbe());
        } else if (seen.leader().isPresent()) {
            propose(
                    store,
                    NextSourceSelector.follow(
                            here, seen.sourceProbe(), seen.leader().get()),
                    mayBeLate);
        } else if (source == null || here.record().getRole() != Role.FOLLOWS) {
            return;
        } else if (source.hasYieldedTo(here)) {
            if (SwitchoverRules.obstacle(here, source).isEmpty()) {
                SwitchoverRules.takeOver(here, source, List.of(), fresh())
                        .ifPresent(lead -> propose(store, lead, mayBeLate));
            }
        } else if (source.leads()
                && verify(store, mayBeLate) != null
                && !source.record().getStandbysList().contains(here.site())
                && (store.leaseMillis == 0
                        || SiteLeaseFence.objection(source, probe(at(source.site()), here.site()))
                                .isEmpty())) {
            propose(at(source.site()), source.change().setStandby(here.site()).build(), mayBeLate);
        }
    }

    List<SiteProbeResult> probeOthers(SimulatedStore store) {
        return SiteRecords.sitesKnownTo(store.record).stream()
                .map(site -> probe(store, site))
                .toList();
    }

    /** As {@code StandbyPromotion}. */
    void finishPromotion(SimulatedStore store, SiteProbeResult probe) {
        long waitedNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis - store.promotingMillis);
        if (!store.record.getPromoting() || waitedNanos >= SiteLeaseFence.waitNanos(store.record)) {
            store.undoCopy();
            List<SiteProbeResult> probes =
                    Stream.concat(Stream.of(probe), probeOthers(store).stream()).toList();
            store.apply(PromotionRules.promote(store.state(), probes, fresh()), nowMillis);
        }
    }

    /**
     * As {@code SourceHistoryVerifier}; returns the source if changes may be taken from it. The content is compared only where
     * timelines are missing, so that it can't make up for a mistake in them.
     */
    private @Nullable SimulatedStore verify(SimulatedStore store, boolean mayBeLate) {
        SiteState here = store.state();
        SiteProbeResult probe = probe(store, store.record.getSource());
        SiteState source = probe.site();
        if (source == null) {
            return null;
        }
        SimulatedStore other = at(source.site());
        Step step = SourceHistoryRules.check(here, source, probe.serves());
        if (step instanceof Step.Proceed
                && !store.record.getCopyFirst()
                && here.relationTo(source).kind() == SiteHistoryRelation.Kind.UNKNOWN) {
            step = SourceHistoryRules.check(here, source, probe.serves(), sample(store, other));
        }
        if (step instanceof Step.UndoCopy) {
            store.undoCopy();
        }
        propose(store, step.change(), mayBeLate);
        if (!(step instanceof Step.Proceed) || !step.change().equals(SiteState.NO_CHANGE)) {
            return null;
        }
        store.followed = store.record.getCopyFirst() ? null : other.reign;
        return other;
    }

    private static SourceHistoryRules.Content sample(SimulatedStore store, SimulatedStore source) {
        if (source.compacted > store.revision) {
            return SourceHistoryRules.Content.NOT_COMPARED;
        }
        return Change.at(source.content, store.revision) == store.content
                ? SourceHistoryRules.Content.SAME
                : SourceHistoryRules.Content.DIFFERENT;
    }

    /** As {@code SourceFollower}: takes one change, or makes half a copy. Returns whether anything has arrived. */
    boolean pull(SimulatedStore store, boolean mayBeLate) {
        SimulatedStore source =
                store.record.getRole() == Role.FOLLOWS && !store.stalled ? verify(store, mayBeLate) : null;
        if (source == null || source.revision <= store.revision) {
            return false;
        }
        Change next = Change.at(source.content, store.revision + 1);
        if (store.state().isCopying()
                || source.compacted > store.revision
                || next == null
                || next.revision != store.revision + 1) {
            copy(store, source);
        } else {
            assertThat(next.parent)
                    .as("T1: a change is applied to the content that it was made for")
                    .isSameAs(store.content);
            store.content = next;
            store.revision = next.revision;
        }
        return true;
    }

    private void copy(SimulatedStore store, SimulatedStore source) {
        boolean isOrdered = store.record.getCopyFirst();
        boolean isContained =
                Stream.of(store.content, store.halfCopied).allMatch(own -> own == null || own.isIn(source.content));
        if (!isOrdered && !isContained && SiteRecords.followedTimeline(store.record) == 0) {
            store.undoCopy(); // Copy finds keys that contradict this site's
            propose(store, SourceHistoryRules.distrust(store.record), false);
            return;
        }
        assertThat(isOrdered || isContained)
                .as("T1: a copy skips equal keys only within one history")
                .isTrue();
        if (store.record.getCopiedRevision() == 0) {
            store.record =
                    store.record.toBuilder().setCopiedRevision(source.revision).build();
            store.halfCopied = source.content;
            return;
        }
        Change old = store.content;
        boolean isExact = store.record.getOrderedCopy().getTimelinesCount() > 0;
        store.record = store.transitions().afterCopy();
        store.content = source.content;
        store.halfCopied = null;
        store.revision = source.revision;
        store.compacted = source.revision;
        for (Change change = old; change != null && isExact; change = change.parent) {
            Change erased = change;
            assertThat(erased.saved || stores.stream().anyMatch(any -> erased.isIn(any.content)))
                    .as("T2: revision %d is erased, but exists nowhere else", erased.revision)
                    .isTrue();
        }
    }

    /** Lets all running sites work until nothing changes any more. */
    void settle() {
        takeLate().forEach(Runnable::run);
        for (int round = 0; round < 8; round++) {
            nowMillis += 1_000;
            for (SimulatedStore store : stores) {
                if (store.runs) {
                    begin(store);
                    askPeers(store);
                    poll(store, false);
                    while (pull(store, false)) {
                        // until it has everything
                    }
                }
            }
        }
    }
}
