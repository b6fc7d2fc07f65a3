package io.lockstep.node.site.rules;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of asking another site how it stands.
 *
 * @param site null if the site was silent or refused
 * @param why the reason for that; otherwise empty
 */
public record SiteAnswer(SiteAnswer.Reach reach, @Nullable SiteState site, String why) {
    public enum Reach {
        /** The site leads and has a majority, so its revision includes every write that it has acknowledged. */
        SERVES,
        /** A member answered, which may lag behind. The site does not lead, or has lost its majority. */
        ANSWERS,
        /** The site runs, but refuses this one, for example because of its password. */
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
