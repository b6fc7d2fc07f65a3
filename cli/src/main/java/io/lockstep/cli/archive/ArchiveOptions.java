package io.lockstep.cli.archive;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.HumanTimeParser;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.proto.text.ShellQuoting;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a command that can take an earlier state from an archive. */
public final class ArchiveOptions {
    static final String KEY_FILE = "The keys of an encrypted archive. Default: the variable LOCKSTEP_ARCHIVE_KEY_FILE.";
    public static final String AT =
            "The time to take from --archive, such as " + HumanTimeParser.EXAMPLES + "; or a revision; or latest.";

    @Option(
            names = "--archive",
            paramLabel = "URL",
            description = "Take the data from this archive: a folder, or s3://BUCKET/PREFIX.")
    @Nullable
    String url;

    @Option(names = "--archive-key-file", paramLabel = "FILE", description = KEY_FILE)
    @Nullable
    String keyFile;

    @Option(
            names = "--run",
            paramLabel = "ID",
            description = "The history to use, if the archive has several. Without it, the error lists their ids.")
    String run = "";

    PointInTimeArgument at = PointInTimeArgument.LATEST;

    /** The command's own name for {@code --at}. */
    String atOption = "--at";

    public boolean isGiven() {
        return url != null;
    }

    /**
     * Checks these options together with the command's own option for the time.
     *
     * @throws CommandFailed if only one of them is given
     */
    public void choose(String option, @Nullable String argument) {
        if (url == null) {
            if (argument != null || keyFile != null || !run.isEmpty()) {
                throw CommandFailed.usage((argument != null ? option : keyFile != null ? "--archive-key-file" : "--run")
                        + " needs --archive URL");
            }
            return;
        }
        if (argument == null) {
            throw CommandFailed.usage("--archive needs " + option + " TIME, or " + option
                    + " latest: \"kv archive status URL\" shows the times");
        }
        at = PointInTimeArgument.of(option, argument);
        atOption = option;
    }

    /** Returns the options as they can be typed again, on another machine and later. */
    public String asTyped() {
        return "--archive " + ShellQuoting.of(RawArgumentBytes.text(Objects.requireNonNull(url))) + " --at "
                + at.target()
                + (run.isEmpty() ? "" : " --run " + ShellQuoting.of(run))
                + (keyFile == null ? "" : " --archive-key-file " + ShellQuoting.of(RawArgumentBytes.text(keyFile)));
    }

    /**
     * Fills in missing options from a member's settings, where an empty string means "not set". An empty URL on the
     * command line overrides the settings, and selects no archive.
     */
    public void inherit(String settingsUrl, String settingsKeyFile) {
        String wanted = url == null ? RawArgumentBytes.ofText(settingsUrl) : url;
        url = wanted.isEmpty() ? null : wanted;
        if (url != null && keyFile == null && !settingsKeyFile.isEmpty()) {
            keyFile = RawArgumentBytes.ofText(settingsKeyFile);
        }
    }

    public boolean isLatest() {
        return at.equals(PointInTimeArgument.LATEST);
    }
}
