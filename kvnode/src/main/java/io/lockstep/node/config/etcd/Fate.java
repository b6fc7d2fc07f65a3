package io.lockstep.node.config.etcd;

import java.util.Set;

/** How Lockstep treats a setting of etcd that it does not have under the same name. */
public sealed interface Fate {
    /** It works, as the setting with this name. */
    record Renamed(String setting) implements Fate {}

    /** It is passed over with a warning, since nothing depends on it. */
    record Ignored(String why) implements Fate {}

    /**
     * It protects something or others rely on it, and Lockstep lacks it, so the first start is refused. A member that has
     * data starts with a warning: a release may have passed the setting over, and the member must survive its upgrade.
     *
     * @param harmless values that ask for nothing; with these it is passed over
     */
    record Refused(String advice, Set<String> harmless) implements Fate {}
}
