package io.lockstep.node.config.etcd;

import java.util.Set;

/** How Lockstep treats a setting of etcd that it does not have under the same name. */
public sealed interface SettingTreatment {
    /** The setting works, as an alias of the named one. */
    record Renamed(String setting) implements SettingTreatment {}

    /** The setting is ignored with a warning, since nothing depends on it. */
    record Ignored(String why) implements SettingTreatment {}

    /**
     * Lockstep lacks the setting, and ignoring it would remove a protection or break other programs, so a first start
     * is refused. A member that has data starts with a warning: an older release may have ignored the setting, and the
     * member must survive its upgrade. Security settings are the exception: see {@code SecuritySettingsCheck}.
     *
     * @param harmless values that turn the feature off; with these, the setting is only ignored
     */
    record Refused(String advice, Set<String> harmless) implements SettingTreatment {}
}
