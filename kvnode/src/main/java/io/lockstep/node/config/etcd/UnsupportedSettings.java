package io.lockstep.node.config.etcd;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the settings of etcd that a node was given but does not support, as warnings or refusals according to their
 * {@link SettingTreatment}.
 */
public final class UnsupportedSettings {
    private final Set<String> ignored = new LinkedHashSet<>();

    /** Reasons to refuse a first start. */
    private final List<String> unmet = new ArrayList<>();

    public void add(String setting, SettingTreatment treatment, RawSetting raw) {
        String value = raw.value().strip();
        if (!(treatment instanceof SettingTreatment.Refused refused)
                || value.isEmpty()
                || refused.harmless().contains(value)) {
            ignored.add(raw.written());
            return;
        }
        // Don't print secrets. A discovery URL is one, since it contains the cluster's token.
        boolean isSecret = setting.endsWith("password") || setting.equals("discovery");
        unmet.add(raw.place() + ": etcd's " + setting + (isSecret ? "" : " (\"" + value + "\")") + " is not supported: "
                + refused.advice());
    }

    public void addGates(List<String> ignoredGates, List<String> unknownGates, String place) {
        ignored.addAll(ignoredGates);
        unknownGates.forEach(
                gate -> unmet.add(place + ": \"" + gate + "\" is not a feature gate of etcd 3.6 or 3.7: remove it"));
    }

    /** Returns the reasons to refuse a first start; empty if there is none. */
    public List<String> refusals() {
        return List.copyOf(unmet);
    }

    /** Returns the warnings to log at startup. */
    public List<String> warnings() {
        List<String> lines = new ArrayList<>();
        unmet.forEach(problem -> lines.add("NOT IN EFFECT, and refused if the data directory is empty: " + problem));
        if (!ignored.isEmpty()) {
            lines.add("settings of etcd that have no meaning here are ignored: " + String.join(", ", ignored));
        }
        return lines;
    }
}
