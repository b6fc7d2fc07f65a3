package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The archive settings of a local site. They are stored in the site's folder, so that all nodes get the same ones at
 * every start.
 *
 * @param url empty if there is no archive. The nodes run in folders of their own, so both paths are absolute
 * @param keyFile empty if the archive is not encrypted
 */
public record LocalArchiveSettings(String url, String keyFile) {
    static final String URL_FILE = "archive.url";
    static final String KEY_PATH_FILE = "archive.key-path";
    private static final String KEY_VARIABLE = "LOCKSTEP_ARCHIVE_KEY_FILE";

    public static LocalArchiveSettings in(Path directory) throws IOException {
        return new LocalArchiveSettings(read(directory.resolve(URL_FILE)), read(directory.resolve(KEY_PATH_FILE)));
    }

    private static String read(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /**
     * Returns the archive that the options of {@code kv up} ask for. The key file is kept until another one is given,
     * or archiving is turned off.
     */
    LocalArchiveSettings with(@Nullable String urlArgument, @Nullable String keyArgument, Console console) {
        String wanted = urlArgument == null ? url : absoluteUrl(RawArgumentBytes.text(urlArgument), console);
        Optional<String> key = Optional.ofNullable(keyArgument).map(RawArgumentBytes::text);
        if (wanted.isEmpty()) {
            if (!key.orElse("").isEmpty()) {
                throw CommandFailed.usage("--archive-key-file needs --archive URL");
            }
            return new LocalArchiveSettings("", "");
        }
        return new LocalArchiveSettings(
                wanted,
                key.or(() -> console.environment(KEY_VARIABLE).filter(_ -> urlArgument != null))
                        .map(path -> absolute(path, console))
                        .orElse(keyFile));
    }

    /** A mistyped URL must not become a folder. So it is passed on unchanged, and the node refuses it. */
    private static String absoluteUrl(String given, Console console) {
        return given.matches("(?s).*:/.*|(~|s3:|s3//).*") ? given : absolute(given, console);
    }

    private static String absolute(String path, Console console) {
        return path.isEmpty() ? "" : console.resolve(path).toAbsolutePath().toString();
    }

    /** Refuses a key that the nodes could not read, and the URL of another site. */
    void check(LocalSite site) throws IOException {
        if (!keyFile.isEmpty() && !Files.isReadable(Path.of(keyFile))) {
            throw CommandFailed.usage(
                    "the archive's key file " + keyFile + " can't be read: name another with --archive-key-file");
        }
        for (LocalSite other : LocalSite.all(site.root())) {
            if (!url.isEmpty() && !other.name().equals(site.name()) && url.equals(in(other.directory()).url)) {
                throw CommandFailed.usage(
                        "--archive: site " + other.name() + " archives there: give each site a URL of its own");
            }
        }
    }

    /** Stores the key file's path first, so that a crash in between can't leave the archive without its key. */
    void write(Path directory) throws IOException {
        DurableFiles.write(directory.resolve(KEY_PATH_FILE), keyFile.getBytes(StandardCharsets.UTF_8));
        DurableFiles.write(directory.resolve(URL_FILE), url.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the flags that the nodes get. */
    public List<String> flags() {
        return Stream.of("--archive=" + url, "--archive-key-file=" + keyFile)
                .filter(flag -> !flag.equals("--archive=") && !flag.equals("--archive-key-file="))
                .toList();
    }

    /** Warns about the archive variables of {@code kv node}, which local nodes don't get. */
    void noteIgnoredVariables(Console console) {
        Stream.of("LOCKSTEP_ARCHIVE", "LOCKSTEP_ARCHIVE_RETENTION", "LOCKSTEP_ARCHIVE_INTERVAL")
                .filter(name -> console.environment(name).isPresent())
                .forEach(name ->
                        console.note(name + " has no effect on a local cluster: it is a setting of \"kv node\""));
        console.environment(KEY_VARIABLE)
                .filter(path -> !url.isEmpty() && !absolute(path, console).equals(keyFile))
                .ifPresent(path -> console.note(KEY_VARIABLE + " has no effect here: the archive is "
                        + (keyFile.isEmpty() ? "not encrypted" : "encrypted with " + keyFile)
                        + " until \"kv up\" gets another --archive-key-file"));
    }
}
