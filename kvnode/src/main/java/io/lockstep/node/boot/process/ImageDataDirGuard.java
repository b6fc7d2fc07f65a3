package io.lockstep.node.boot.process;

import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Keeps a container from starting empty next to its own data.
 *
 * <p>The images of 0.1.0 and 0.2.0 stored the data in the image's directory, even if the settings file or
 * {@code ETCD_DATA_DIR} named another one. Only a flag and {@code LOCKSTEP_DATA_DIR} always took effect.
 */
final class ImageDataDirGuard {
    /** The variable in which the image names its default data directory. */
    static final String VARIABLE = "KV_IMAGE_DATA_DIR";

    private ImageDataDirGuard() {}

    /** @throws ConfigException if the image's directory holds a member's data, and the named directory does not */
    static void check(SettingSources sources, Map<String, String> environment) {
        String image = environment.getOrDefault(VARIABLE, "");
        if (image.isEmpty()
                || !environment.getOrDefault("LOCKSTEP_DATA_DIR", "").isEmpty()) {
            return;
        }
        // The result is null if a flag names the directory.
        String chosen = sources.defaultValue(
                OptionSpec.builder("--" + Settings.DATA_DIR.name()).build());
        if (chosen != null && holdsMember(image) && !holdsMember(chosen)) {
            throw new ConfigException("data-dir is \"" + chosen + "\", but this member's data is in " + image
                    + ": remove the setting, or move the content of " + image + " to " + chosen);
        }
    }

    private static boolean holdsMember(String directory) {
        return new DataDirState(Path.of(directory)).wasUsed();
    }
}
