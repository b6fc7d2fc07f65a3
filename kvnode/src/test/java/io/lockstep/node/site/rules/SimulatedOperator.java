package io.lockstep.node.site.rules;

import io.lockstep.node.site.rules.SimulatedStore.Change;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs the commands of {@code kv site} at simulated sites. Each method throws {@link KvException} if it is refused. */
final class SimulatedOperator {
    private static final Pattern COMMAND = Pattern.compile("\"kv site ([^\"]+) --endpoints ([^\"]+)\"");

    private final SimulatedMachines machines;

    SimulatedOperator(SimulatedMachines machines) {
        this.machines = machines;
    }

    private void apply(SimulatedStore store, SetSite change) {
        store.apply(change, machines.nowMillis);
    }

    private static Site site(String address) {
        return Site.newBuilder().addEndpoints(address).build();
    }

    void follow(SimulatedStore store, SimulatedStore source, boolean force) {
        if (force) {
            overtake(store, source);
            request(store, source, FollowSiteRequest.newBuilder().setKeepChanges(true));
            SiteHistoryRelation relation = store.state().relationTo(source.state());
            long shared = relation.isProven() ? relation.sharedRevision() : 0;
            for (Change change = store.content; change != null && change.revision > shared; change = change.parent) {
                change.saved = true;
            }
        }
        request(store, source, FollowSiteRequest.newBuilder().setForce(force));
        store.followed = null;
    }

    /** As {@code LeadingSiteRevisionBump}. */
    private void overtake(SimulatedStore store, SimulatedStore source) {
        SiteHistoryRelation relation = store.state().relationTo(source.state());
        boolean isRelated = relation.isProven() && relation.sharedRevision() > 0;
        boolean isReplaced = source.record.getEpoch() > store.record.getEpoch()
                || (store.record.getRole() == Role.SUPERSEDED && source.record.getEpoch() == store.record.getEpoch());
        if (source.runs
                && source.leads()
                && !store.leads()
                && isRelated
                && isReplaced
                && store.revision > source.revision) {
            SimulatedStore.Reign reign = source.reign;
            apply(source, PromotionRules.pause(source.state(), store.state().site(), store.revision));
            apply(source, PromotionRules.overtake(source.state(), store.revision, machines.fresh()));
            source.reign.replaced = reign.replaced;
        }
    }

    private void request(SimulatedStore store, SimulatedStore source, FollowSiteRequest.Builder request) {
        SiteState seen = machines.probe(store, site(source.address)).site();
        if (seen == null) {
            throw RemoteSiteDescriptions.refusal("no answer");
        }
        apply(store, FollowRequestRules.follow(store.state(), seen, request.build(), store.content != null));
    }

    /** The first half of a switch. The successor completes it by itself. */
    void switchTo(SimulatedStore successor) {
        SimulatedStore source = successor.leads() ? successor : machines.at(successor.record.getSource());
        if (!source.leads() || !machines.reaches(source, successor)) {
            throw RemoteSiteDescriptions.refusal("no site can yield");
        }
        apply(source, SwitchoverRules.yieldTo(source.state(), successor.state(), problem(successor)));
    }

    void abort(SimulatedStore store) {
        SimulatedStore other = store.leads() ? store : machines.at(store.record.getSource());
        if (!other.runs
                || !store.state().follows(other.state())
                || !other.state().follows(store.state())) {
            throw RemoteSiteDescriptions.refusal("no switch is under way");
        }
        SimulatedStore higher = store.record.getEpoch() > other.record.getEpoch() ? store : other;
        SimulatedStore lower = higher == store ? other : store;
        if (!higher.record.getDeclined()) {
            apply(lower, SwitchoverRules.decline(lower.state(), higher.record.getEpoch()));
        }
    }

    void promote(SimulatedStore store, boolean force) {
        if (store.leads()) {
            throw RemoteSiteDescriptions.refusal("it leads already");
        }
        SiteProbeResult probe = machines.probe(store, store.record.getSource());
        if (!force && !store.record.getPromoting()) {
            PromotionRules.objection(store.state(), probe, store.heardRevision)
                    .or(() -> PromotionRules.objection(store.state(), machines.probeOthers(store)))
                    .ifPresent(why -> {
                        throw RemoteSiteDescriptions.refusal(why);
                    });
        }
        apply(store, PromotionRules.stopConfirming(store.state()));
        machines.finishPromotion(store, probe);
    }

    void detach(SimulatedStore store) {
        apply(store, PromotionRules.detach(store.state(), machines.fresh()));
    }

    void forget(SimulatedStore store, String address) {
        for (Site known : SiteRecords.sitesKnownTo(store.record)) {
            if (known.getEndpoints(0).equals(address)) {
                apply(store, CompetingLeaderRules.forget(store.state(), known));
                SimulatedStore.Reign other = machines.at(known).reign;
                store.reign.replaced = store.reign.replaced == other ? null : store.reign.replaced;
            }
        }
    }

    /** Returns the problem that {@code kv site status} prints. */
    String problem(SimulatedStore store) {
        if (!store.leads()) {
            return machines.advice(store).problem(machines.stall(store));
        }
        Site standby = machines.unconfirmed(store);
        return standby == null ? "" : OperatorAdvice.ofFence(store.state(), standby);
    }

    /** Runs the last command that a line names, as it is printed. Returns its words, or nothing if there is none. */
    String obey(String line) {
        Optional<MatchResult> last = COMMAND.matcher(line).results().reduce((first, second) -> second);
        if (last.isEmpty()) {
            return "";
        }
        String words = last.get().group(1);
        SimulatedStore store = machines.at(site(last.get().group(2)));
        if (words.startsWith("promote")) {
            promote(store, words.endsWith("--force"));
        } else if (words.equals("switch --abort")) {
            abort(store);
        } else if (words.startsWith("forget ")) {
            forget(store, words.substring("forget ".length()));
        } else {
            throw new AssertionError("T5: this command makes no site accept writes: " + line);
        }
        return words;
    }
}
