package io.lockstep.node.boot.process;

import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Keeps a container on the data that an older image stored.
 *
 * <p>The images of 0.1.0 and 0.2.0 set {@code LOCKSTEP_DATA_DIR}, which overrides the settings file and
 * {@code ETCD_DATA_DIR}. A container with one of those settings therefore has its data in the image's directory, and
 * would start empty in the one that it names. The image's directory is therefore used if it holds a member's data and
 * the named directory does not.
 *
 * @param environment the variables to read the settings from
 * @param warnings lines for the log
 */
record ContainerDataDirFallback(Map<String, String> environment, List<String> warnings) {
    /** The variable in which the image names its default data directory. */
    static final String VARIABLE = "KV_IMAGE_DATA_DIR";

    private static final String OVERRIDE = "LOCKSTEP_DATA_DIR";

    static ContainerDataDirFallback of(List<String> arguments, Map<String, String> environment) {
        ContainerDataDirFallback unchanged = new ContainerDataDirFallback(environment, List.of());
        String image = environment.getOrDefault(VARIABLE, "");
        if (image.isEmpty() || !environment.getOrDefault(OVERRIDE, "").isEmpty() || !holdsMember(image)) {
            return unchanged;
        }
        // The result is null if a flag names the directory. A flag also overrode the variable of the old images, so the
        // directory stays the same.
        String chosen = SettingSources.of(arguments, environment, Settings.names())
                .defaultValue(
                        OptionSpec.builder("--" + Settings.DATA_DIR.name()).build());
        if (chosen == null || absolute(chosen).equals(absolute(image))) {
            return unchanged;
        }
        if (holdsMember(chosen)) {
            return new ContainerDataDirFallback(environment, List.of(bothHoldData(chosen, image)));
        }
        Map<String, String> overridden = new HashMap<>(environment);
        overridden.put(OVERRIDE, image);
        return new ContainerDataDirFallback(overridden, List.of(settingIsIgnored(chosen, image)));
    }

    private static Path absolute(String directory) {
        return Path.of(directory).toAbsolutePath().normalize();
    }

    private static boolean holdsMember(String directory) {
        return new DataDirState(Path.of(directory)).wasUsed();
    }

    private static String settingIsIgnored(String chosen, String image) {
        return "data-dir is \"" + chosen + "\", but this member's data is in " + image + ", which is used instead:"
                + " remove the setting, or stop the node and move the content of " + image + " to " + chosen;
    }

    private static String bothHoldData(String chosen, String image) {
        return "data-dir \"" + chosen + "\" is used, but " + image
                + " holds data too, and images up to 0.2.0 used that:" + " if it is this member's, remove the setting";
    }
}
