package io.lockstep.node.site.rules;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of asking another site for its state.
 *
 * @param site the state, or null if the site did not answer or refused
 * @param why why {@code site} is null; otherwise empty
 */
public record SiteAnswer(SiteAnswer.Reach reach, @Nullable SiteState site, String why) {
    public enum Reach {
        /** The site leads and has a majority, so its reported revision includes all acknowledged writes. */
        SERVES,
        /** A member answered, perhaps with stale data, but the site does not lead or has lost its majority. */
        ANSWERS,
        /** The site is running but refuses this site's calls, for example because the password is wrong. */
        REFUSES,
        SILENT
    }

    public static final SiteAnswer NOBODY = new SiteAnswer(Reach.SILENT, null, "no endpoint of it is known");

    public static SiteAnswer at(SiteState site, boolean serves) {
        return new SiteAnswer(serves ? Reach.SERVES : Reach.ANSWERS, site, "");
    }

    /** Says why a source gave no answer. */
    public String failure() {
        return (reach == Reach.SILENT ? "the source does not answer: " : "the source refuses this site: ") + why;
    }

    public boolean serves() {
        return reach == Reach.SERVES;
    }
}
