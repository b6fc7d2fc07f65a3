package io.lockstep.node.site.rules;

import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.ProtectionGap;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteUsers;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.Optional;

/**
 * Keeps a standby from exposing keys that its source protects. Pure.
 *
 * <p>A standby stores its source's protection in its record. Every member can therefore compare itself with the source,
 * also after the source is lost. While the standby has a {@link ProtectionGap}, it does not begin to lead, and it neither
 * accepts nor serves keys. A link that a release before 0.9.0 made is not <em>guarded</em>: it still accepts them.
 *
 * <p>A standby that is to copy its source's users stores them before the changes that the source made later. Both go through its log, so every member
 * has them in that order, also after a crash. If the users can't be copied, neither are the keys. The exception is a
 * standby that already has keys and auth, and that is denied the users or can't hold them: its keys are protected, and stopping it would risk the loss of writes.
 */
public final class StandbyAuthRules {
    /** What the operator does if the source denies this site its users. */
    public static final String GRANT_ROOT = "give the user of --site-user or --site-cert the role root at the source";

    private static final String CREATE_USERS = "create its users and run \"kv auth enable\"";
    private static final String SOURCE = "the source";
    private static final String HERE = "this site";

    private StandbyAuthRules() {}

    /**
     * Returns the request, which asks for the source's users if this site needs them and has none to lose.
     *
     * <p>If the users are missing and can't be copied, as from an etcd, the request is accepted. The keys then follow as
     * soon as the operator has enabled auth.
     *
     * @throws io.lockstep.node.error.KvException.Rejected SITE_REFUSED if this site would be less protected
     */
    public static FollowSiteRequest protect(
            SiteState here, SiteState source, FollowSiteRequest request, boolean hasUsers) {
        ProtectionGap gap =
                ProtectionGap.of(source.protection(), here.protection()).orElse(null);
        if (gap == null) {
            return request;
        }
        boolean canCopy = !source.isEtcd();
        FollowSiteRequest safe = gap.users() && canCopy && !hasUsers && !request.hasWithUsers()
                ? request.toBuilder().setWithUsers(true).build()
                : request;
        ProtectionGap left = new ProtectionGap(gap.users() && !willCopyUsers(here, safe), gap.certificates());
        if (left.certificates() || (left.users() && canCopy)) {
            throw RemoteSiteDescriptions.refusal(left.describe(SOURCE, HERE) + ", so anybody could read all keys here: "
                    + left.steps(HERE, forUsers(here, source.site(), canCopy)));
        }
        return safe;
    }

    /** Returns what an accepted request means for the users of a site that has no auth yet. */
    public static Optional<String> notice(SiteState here, SiteState source, FollowSiteRequest request) {
        return ProtectionGap.of(source.protection(), here.protection())
                .map(gap -> willCopyUsers(here, request)
                        ? "auth is enabled at the source, so this site copies its users: log in here as you do there"
                        : gap.describe(SOURCE, HERE) + ", so no keys are copied yet: " + gap.steps(HERE, CREATE_USERS));
    }

    private static String forUsers(SiteState here, Site source, boolean canCopy) {
        return CREATE_USERS
                + (canCopy
                        ? ", or copy the source's with " + SuggestedCliCommands.followWithUsers(here.site(), source)
                        : "");
    }

    /** Whether this site copies the users once the request is accepted. */
    public static boolean willCopyUsers(SiteState here, FollowSiteRequest request) {
        return request.hasWithUsers() ? request.getWithUsers() : here.record().getCopiesUsers();
    }

    /** Returns the record's entry for the source with the protection that the source has reported. */
    static Site.Builder withProtection(Site entry, SiteState source) {
        Protection reported = source.protection();
        Site.Builder next = entry.toBuilder().clearProtection();
        return reported.getUsers() || reported.getCertificates()
                ? next.setProtection(Protection.newBuilder()
                        .setUsers(reported.getUsers())
                        .setCertificates(reported.getCertificates()))
                : next;
    }

    private static Optional<ProtectionGap> gap(SiteState here) {
        return here.record().getRole() == SiteRecord.Role.FOLLOWS
                ? ProtectionGap.of(here.record().getSource().getProtection(), here.protection())
                : Optional.empty();
    }

    /** Returns why this site accepts no keys from its source; empty if it does. */
    public static Optional<String> hold(SiteState here) {
        return gap(here).filter(gap -> here.record().getSource().getGuarded()).map(gap -> line(here, gap));
    }

    /** Returns a line for the operator if this standby is less protected than its source. */
    public static Optional<String> exposure(SiteState here) {
        boolean awaitsUsers = here.record().getCopiesUsers() && isEmpty(here);
        return gap(here).filter(gap -> gap.certificates() || !awaitsUsers).map(gap -> line(here, gap));
    }

    private static String line(SiteState here, ProtectionGap gap) {
        String effect = isEmpty(here) ? "" : "no keys are served here";
        if (here.record().getSource().getGuarded()) {
            effect = isEmpty(here) ? "no keys are copied" : effect + ", and no more are copied";
        }
        return gap.describe(SOURCE, HERE) + (effect.isEmpty() ? "" : ", so " + effect) + ": " + steps(here, gap);
    }

    /** A site that keeps timelines has them from a source that can also hand out its users. */
    private static String steps(SiteState here, ProtectionGap gap) {
        SiteRecord record = here.record();
        return gap.steps(
                HERE,
                record.getCopiesUsers()
                        ? "let it copy the users: " + GRANT_ROOT
                        : forUsers(here, record.getSource(), record.getTimelinesCount() > 0 && !record.getCopyFirst()));
    }

    /** @throws io.lockstep.node.error.KvException.Rejected SITE_REFUSED if this standby is less protected than its source */
    public static void requireFitToLead(SiteState here) {
        gap(here).ifPresent(gap -> {
            throw RemoteSiteDescriptions.refusal(
                    gap.describe(SOURCE, HERE) + ", so anybody could write here: " + steps(here, gap));
        });
    }

    /** @throws io.lockstep.node.error.KvException.Rejected SITE_REFUSED if the source's keys need auth at this standby */
    public static void requireMayDisableAuth(SiteState here) {
        if (here.record().getRole() == SiteRecord.Role.FOLLOWS
                && here.record().getSource().getProtection().getUsers()
                && !here.record().getCopiesUsers()) {
            throw RemoteSiteDescriptions.refusal("auth is enabled at the source, so anybody could read its keys here:"
                    + " disable it there first, or start this site's members with --site-allow-open");
        }
    }

    /**
     * Returns the change by which a standby without users begins to copy those of its source, which has enabled auth
     * since the link was made.
     */
    public static Optional<SetSite> adoptUsers(SiteState here, SiteState source, boolean hasUsers) {
        SiteRecord record = here.record();
        boolean isPossible = !source.isEtcd() && source.leads() && !record.getPromoting();
        boolean isNeeded = record.getSource().getGuarded()
                && !record.getCopiesUsers()
                && gap(here).filter(ProtectionGap::users).isPresent();
        if (!isPossible || !isNeeded || hasUsers) {
            return Optional.empty();
        }
        return Optional.of(here.change()
                .setFollow(FollowSource.newBuilder()
                        .setSource(record.getSource())
                        .setEpoch(here.epoch())
                        .setCopyFirst(record.getCopyFirst())
                        .setTerms(here.terms().setCopiesUsers(true)))
                .build());
    }

    /** Returns the change that records a protection of the source whose only sign is that it refuses this site. */
    public static Optional<SetSite> learnFromRefusal(SiteState here, SiteProbeResult probe) {
        SiteRecord record = here.record();
        Protection known = record.getSource().getProtection();
        Protection shown = known.toBuilder()
                .setUsers(known.getUsers() || probe.why().contains("--site-user"))
                .setCertificates(known.getCertificates() || probe.why().contains("the certificate of --site-cert"))
                .build();
        boolean isNews = shown.getUsers() != known.getUsers() || shown.getCertificates() != known.getCertificates();
        if (!isNews || record.getRole() != SiteRecord.Role.FOLLOWS || record.getPromoting()) {
            return Optional.empty();
        }
        Site.Builder source = record.getSource().toBuilder().setProtection(shown);
        FollowSource.Builder follow = FollowSource.newBuilder()
                .setSource(source)
                .setEpoch(here.epoch())
                .setCopyFirst(record.getCopyFirst())
                .setTerms(here.terms().setDeclined(record.getDeclined()));
        return Optional.of(here.change().setFollow(follow).build());
    }

    /** Whether this site must end its watch, because the source's refusal of a call may mean that auth is on. */
    public static boolean stopsFor(SiteState here, SiteProbeResult probe) {
        return probe.reach() == SiteProbeResult.Reachability.REFUSES && needsUsersFirst(here);
    }

    /** Whether this site may store the source's users. Auth stays on for as long as a copy has not replaced its keys. */
    public static boolean mayStore(SiteRecord record, boolean hasAuth, SiteUsers users) {
        return users.getEnabled() || !hasAuth || !record.getCopyFirst();
    }

    /** Whether this site must accept no key while it can't copy the users. */
    public static boolean needsUsersFirst(SiteState here) {
        return here.record().getCopiesUsers()
                && (!here.fitness().getAuthEnabled()
                        || isEmpty(here)
                        || here.record().getCopyFirst());
    }

    private static boolean isEmpty(SiteState here) {
        return here.revision() <= TimelineLists.EMPTY;
    }
}
