package io.lockstep.node.site.rules;

import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.Optional;

/**
 * Keeps a standby from exposing keys that its source protects. Pure.
 *
 * <p>A standby that is to copy its source's users stores them before any key. Both go through its log, so every member
 * has them in that order, also after a crash. If the users can't be copied, neither are the keys. The exception is a
 * standby that already has keys and auth: its keys are protected, and stopping it would risk the loss of writes.
 */
public final class StandbyAuthRules {
    /** What the operator does if the source denies this site its users. */
    public static final String GRANT_ROOT = "give the user of --site-user or --site-cert the role root at the source";

    private StandbyAuthRules() {}

    /** Whether this site copies the users once the request is accepted. */
    public static boolean willCopyUsers(SiteState here, FollowSiteRequest request) {
        return request.hasWithUsers() ? request.getWithUsers() : here.record().getCopiesUsers();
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

    /** Returns a warning if anybody can read the source's protected keys at this site. */
    public static Optional<String> exposure(SiteState here, SiteState source) {
        if (!source.fitness().getAuthEnabled() || here.fitness().getAuthEnabled()) {
            return Optional.empty();
        }
        if (!here.record().getCopiesUsers()) {
            return Optional.of(withOwnUsers(here, source));
        }
        return isEmpty(here)
                ? Optional.empty()
                : Optional.of(warning("it has not copied the users; if that lasts, " + GRANT_ROOT));
    }

    /** Returns the warning for a site without auth that does not copy the users of a source with auth. */
    public static String withOwnUsers(SiteState here, SiteState source) {
        return warning(
                source.software().knowsTimelines()
                        ? "enable it, or copy the users with "
                                + SuggestedCliCommands.followWithUsers(here.site(), source.site())
                        : "create the users at this site, and enable it");
    }

    private static String warning(String advice) {
        return "auth is enabled at the source but not at this site, so anybody can read all keys here: " + advice;
    }
}
