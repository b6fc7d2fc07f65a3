package io.lockstep.node.datadir.recover;

import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.SettingFlags;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/**
 * A data directory on this machine, whose member will be part of the recovered cluster.
 *
 * @param name the member's name, or empty for the one that is stored in the directory
 * @param peerUrl its peer URL, or empty for the stored one
 * @param arguments the arguments of {@code kv recover} that name this directory
 * @param quotaBytes the member's quota; 0 if it has none, or it is unknown
 */
public record LocalMemberDirectory(
        Path directory, String name, String peerUrl, List<String> arguments, long quotaBytes, ArchiveLocation archive) {
    public LocalMemberDirectory {
        arguments = List.copyOf(arguments);
    }

    public static LocalMemberDirectory of(Path directory, ArchiveLocation archive) {
        return new LocalMemberDirectory(directory, "", "", List.of(directory.toString()), 0, archive);
    }

    /** Whether the variables name a data directory, directly or through a settings file. */
    public static boolean isNamedBy(Map<String, String> environment) {
        return read(List.of(), environment).given(Settings.DATA_DIR).isPresent();
    }

    /** Finds the directory as a node does, from flags, variables and the settings file. */
    public static LocalMemberDirectory ofSettings(
            List<String> arguments, Map<String, String> environment, Path folder) {
        SettingFlags flags = read(arguments, environment);
        Path directory = flags.given(Settings.DATA_DIR)
                .orElseGet(() -> Settings.standardDataDirectory(flags.value(Settings.NAME)));
        String peerUrl = flags.given(Settings.INITIAL_ADVERTISE_PEER_URLS)
                .or(() -> flags.given(Settings.LISTEN_PEER_URLS))
                .filter(url -> !url.isAnyAddress())
                .map(HostPort::url)
                .orElse("");
        return new LocalMemberDirectory(
                folder.resolve(directory),
                flags.given(Settings.NAME).orElse(""),
                peerUrl,
                arguments,
                flags.value(Settings.QUOTA_BACKEND_BYTES),
                new ArchiveLocation(
                        flags.given(Settings.ARCHIVE).orElse(""),
                        flags.given(Settings.ARCHIVE_KEY_FILE)
                                .map(file -> folder.resolve(file).toString())
                                .orElse("")));
    }

    private static SettingFlags read(List<String> arguments, Map<String, String> environment) {
        SettingFlags flags = new SettingFlags(List.of(
                Settings.NAME,
                Settings.DATA_DIR,
                Settings.INITIAL_ADVERTISE_PEER_URLS,
                Settings.LISTEN_PEER_URLS,
                Settings.QUOTA_BACKEND_BYTES,
                Settings.ARCHIVE,
                Settings.ARCHIVE_KEY_FILE,
                Settings.CONFIG_FILE));
        new CommandLine(flags)
                .setExpandAtFiles(false)
                .setDefaultValueProvider(SettingSources.of(arguments, environment, Settings.names()))
                .parseArgs(arguments.toArray(String[]::new));
        return flags;
    }
}
