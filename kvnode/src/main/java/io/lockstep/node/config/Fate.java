package io.lockstep.node.config;

import java.util.Set;

/** What becomes of a setting of etcd that is not among Lockstep's own {@link Settings} under the same name. */
sealed interface Fate {
    /** It works, as the setting with this name. */
    record Renamed(String setting) implements Fate {}

    /** It is passed over with a warning, since nothing depends on it. */
    record Ignored(String why) implements Fate {}

    /**
     * It protects something, or others rely on it, and Lockstep lacks it.
     *
     * @param harmless values that ask for nothing; with these it is passed over
     * @param firstStartOnly whether a member that has data starts with a warning instead. That is so if the setting only
     *     matters to a new member, or if a release passed it over: a member must survive its upgrade
     */
    record Refused(String advice, Set<String> harmless, boolean firstStartOnly) implements Fate {}
}
