package io.lockstep.node.site.rules;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of asking another site for its state.
 *
 * @param site the state, or null if the site did not answer or refused
 * @param why why {@code site} is null; otherwise empty
 */
public record SiteProbeResult(
        SiteProbeResult.Reachability reach, @Nullable SiteState site, String why) {
    public enum Reachability {
        /** The site leads and has a majority, so its reported revision includes all acknowledged writes. */
        SERVES,
        /** A member answered, perhaps with stale data, but the site does not lead or has lost its majority. */
        ANSWERS,
        /** The site is running but refuses this site's calls, for example because the password is wrong. */
        REFUSES,
        SILENT
    }

    public static final SiteProbeResult NOBODY =
            new SiteProbeResult(Reachability.SILENT, null, "no endpoint of it is known");

    public static SiteProbeResult at(SiteState site, boolean serves) {
        return new SiteProbeResult(serves ? Reachability.SERVES : Reachability.ANSWERS, site, "");
    }

    /** Says why a source gave no response. */
    public String failure() {
        return (reach == Reachability.SILENT ? "the source does not answer: " : "the source refuses this site: ") + why;
    }

    public boolean serves() {
        return reach == Reachability.SERVES;
    }
}
