package io.lockstep.node.site.rules;

import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.FollowTerms;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.SiteHistoryRelation;

/**
 * Decides whether this site may follow the site that an operator names, and whether it must first copy that site's
 * keys. The class has no state and no side effects.
 */
public final class FollowRequestRules {
    private FollowRequestRules() {}

    /**
     * Checks an operator's request to follow a site.
     *
     * @throws KvException.Rejected SITE_REFUSED
     */
    public static SetSite follow(SiteState here, SiteState source, FollowSiteRequest request, boolean hasKeys) {
        requirePossible(here, source, request);
        boolean force = request.getForce() || request.getKeepChanges();
        boolean copyFirst = needsCopy(here, source, force);
        boolean ordersNewCopy = copyFirst && (force || !continuesOrderedCopy(here, source));
        if (ordersNewCopy) {
            requireCopyIsPossible(here, source, force, hasKeys);
        }
        if (request.getKeepChanges()) {
            return copyFirst && here.leads() ? stopWrites(here, source) : SiteState.NO_CHANGE;
        }
        FollowSource.Builder follow = FollowSource.newBuilder()
                .setSource(
                        StandbyAuthRules.withProtection(source.site(), source).setGuarded(true))
                .setEpoch(Math.max(here.epoch(), source.epoch()))
                .setCopyFirst(copyFirst)
                .setHandsOverShares(!here.leads() && here.sharesTimelineWith(source));
        FollowTerms.Builder terms = here.terms();
        if (request.hasWithUsers()) {
            terms.setCopiesUsers(request.getWithUsers());
        }
        follow.setTerms(ordersNewCopy ? terms.setOrderedCopy(source.history()) : terms);
        return here.change().setFollow(follow).build();
    }

    /**
     * Returns the change that stops this site's writes, so that its own changes can be saved before it follows. The change
     * also states whether following will drop shared prefixes. If those would make the later request to follow fail, this
     * change is rejected already, and the site keeps taking writes.
     */
    private static SetSite stopWrites(SiteState here, SiteState source) {
        SetSite.Builder change = CompetingLeaderRules.stepDown(here, source.site(), source.epoch()).toBuilder();
        change.getSupersededBuilder().setWillDropShares(!here.sharesTimelineWith(source));
        return change.build();
    }

    private static void requirePossible(SiteState here, SiteState source, FollowSiteRequest request) {
        if (source.clusterId() == here.clusterId()) {
            throw RemoteSiteDescriptions.refusal(source.name() + " is this site itself");
        }
        if (!source.leads()) {
            throw RemoteSiteDescriptions.refusal(
                    source.name() + " does not lead: " + RemoteSiteDescriptions.whoLeads(source));
        }
        source.tooOld().ifPresent(why -> {
            throw RemoteSiteDescriptions.refusal(why);
        });
        if (request.getWithUsers() && source.isEtcd()) {
            throw RemoteSiteDescriptions.refusal("users can't be copied from " + source.name()
                    + ", which is an etcd: follow it without --with-users, and create the users at this site");
        }
    }

    private static boolean needsCopy(SiteState here, SiteState source, boolean force) {
        boolean isCurrentSource = isSource(here, source);
        if (isCurrentSource && force && source.revision() > here.revision()) {
            return true; // The operator forces a copy, because replication from this source may be stuck.
        }
        if (continuesOrderedCopy(here, source)) {
            return true;
        }
        SiteHistoryRelation.Kind kind = here.relationTo(source).kind();
        if (kind == SiteHistoryRelation.Kind.BEHIND) {
            // The keys of an unfinished copy may come from another store. They can be kept only if they are known to
            // belong to this source's history.
            boolean copiedKeysBelongToSource =
                    !here.record().getCopyFirst() && (isCurrentSource || here.sharesTimelineWith(source));
            return here.record().getCopiedRevision() > 0 && !copiedKeysBelongToSource;
        }
        return kind != SiteHistoryRelation.Kind.UNKNOWN
                || !isCurrentSource
                || here.record().getCopyFirst()
                || source.revision() < here.revision();
    }

    private static boolean isSource(SiteState here, SiteState source) {
        return here.record().getRole() == Role.FOLLOWS
                && here.record().getSource().getClusterId() == source.clusterId();
    }

    private static boolean continuesOrderedCopy(SiteState here, SiteState source) {
        return here.record().getCopyFirst()
                && isSource(here, source)
                && source.revision() > here.revision()
                && !SiteHistoryRelation.of(here.record().getOrderedCopy(), source.history())
                        .hasOwnChanges();
    }

    private static void requireCopyIsPossible(SiteState here, SiteState source, boolean force, boolean hasKeys) {
        SiteHistoryRelation relation = here.relationTo(source);
        boolean hasOwn = relation.sharedRevision() > 0 ? relation.hasOwnChanges() : hasKeys;
        if (hasOwn && !force) {
            throw RemoteSiteDescriptions.refusal("this site has keys of its own" + describeOwnChanges(relation)
                    + "; with --force it saves them in a file, and becomes a copy of " + source.name());
        }
        if (source.revision() == here.revision()) {
            throw RemoteSiteDescriptions.refusal("both sites are at revision " + here.revision()
                    + ", and a copy needs a newer one: write any key at " + source.name() + " first");
        }
        if (source.revision() < here.revision()) {
            throw RemoteSiteDescriptions.refusal(
                    "revisions can't go back: this site is at " + here.revision() + ", the other one only at "
                            + source.revision() + "; " + adviceToRaiseSourceRevision(here, source));
        }
    }

    /**
     * Returns advice on how to raise the source's revision above this site's. After a drill, this site is only a little
     * ahead, so it is enough to wait. A site that was replaced may be billions of revisions ahead.
     */
    private static String adviceToRaiseSourceRevision(SiteState here, SiteState source) {
        boolean isReplaced =
                here.record().getRole() == Role.SUPERSEDED || (here.leads() && source.epoch() > here.epoch());
        return isReplaced && here.sharesTimelineWith(source)
                ? SuggestedCliCommands.recover(here.site(), source.site()) + " makes that one skip revisions first"
                : "wait until that one is ahead, or save this site's data with \"kv snapshot save FILE --consistency stale\", and start it"
                        + " again with empty data directories";
    }

    private static String describeOwnChanges(SiteHistoryRelation relation) {
        return relation.sharedRevision() == 0 ? "" : ", which changed after revision " + relation.sharedRevision();
    }
}
