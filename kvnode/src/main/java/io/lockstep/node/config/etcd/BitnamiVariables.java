package io.lockstep.node.config.etcd;

import java.util.Optional;
import java.util.Set;

/** Variables that etcd itself does not read, but the start script of Bitnami's image does. */
public final class BitnamiVariables {
    private static final String FROM_FILE = "-file";

    private BitnamiVariables() {}

    /**
     * Returns how Lockstep treats a variable, or empty if the script does not read it.
     *
     * @param name the variable without {@code ETCD_}, spelled like a flag
     * @param own the names of Lockstep's settings
     */
    public static Optional<SettingTreatment> treatment(String name, Set<String> own) {
        return switch (name) {
            case "root-password", "root-password-file" ->
                refused(
                        "it would leave the cluster open: remove it, then run \"kv user add root\" and \"kv auth enable\"");
            case "start-from-snapshot", "disaster-recovery" ->
                refused("remove it, and fill the data directory with \"kv snapshot restore\"");
            case "conf-file" -> refused("rename it to ETCD_CONFIG_FILE");
            case "on-k8s",
                    "cluster-domain",
                    "snapshots-dir",
                    "snapshot-history-limit",
                    "init-snapshots-dir",
                    "init-snapshot-filename",
                    "disable-store-member-id",
                    "disable-prestop" -> Optional.of(new SettingTreatment.Ignored("it only controls the start script"));
            default ->
                namesFileOfSetting(name, own)
                        ? refused("give the value itself, in the variable without _FILE")
                        : Optional.empty();
        };
    }

    private static boolean namesFileOfSetting(String name, Set<String> own) {
        return name.endsWith(FROM_FILE) && own.contains(name.substring(0, name.length() - FROM_FILE.length()));
    }

    private static Optional<SettingTreatment> refused(String advice) {
        return Optional.of(new SettingTreatment.Refused(advice, Set.of("no", "false")));
    }
}
