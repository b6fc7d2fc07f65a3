package io.lockstep.cli.archive;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.HumanTimeParser;
import io.lockstep.cli.usage.RangeOptions;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code kv archive}. They need no cluster, and their help needs none of the server's classes. */
abstract class ArchiveCommand implements Callable<Integer> {
    private static final String FORMATS = "The output format: simple or json.";

    @Parameters(index = "0", paramLabel = "URL", description = "The archive: a folder, or s3://BUCKET/PREFIX.")
    String url = "";

    @Option(names = "--archive-key-file", paramLabel = "FILE", description = ArchiveOptions.KEY_FILE)
    @Nullable
    String keyFile;

    final Console console;

    ArchiveCommand(Console console) {
        this.console = console;
    }

    final ArchiveInspector inspector() {
        return new ArchiveInspector(url, keyFile, console);
    }

    enum Form {
        simple,
        json
    }

    @Command(
            name = "status",
            description = "Shows which times an archive can restore.",
            footer = {
                "",
                "It reads few objects; \"kv archive verify\" reads all. The exit code is 1 if the newest changes can't be restored.",
                "",
                "Examples:",
                "  kv archive status /mnt/archive",
                "  kv archive status s3://backups/prod -w json"
            })
    static final class Status extends ArchiveCommand {
        @Option(
                names = {"-w", "--write-out"},
                paramLabel = "FORMAT",
                description = FORMATS)
        Form form = Form.simple;

        Status(Console console) {
            super(console);
        }

        @Override
        public Integer call() {
            return inspector().status(form == Form.json);
        }
    }

    @Command(
            name = "verify",
            description = "Reads an archive, replays its log, and compares the result with each base.",
            footer = {
                "",
                "It needs space for three times the state in TMPDIR. The exit code is 1 if an object is damaged or missing,"
                        + " or if the newest state or a time after --since can't be restored.",
                "",
                "Examples:",
                "  kv archive verify /mnt/archive",
                "  kv archive verify s3://backups/prod --since '2 days ago'"
            })
    static final class Verify extends ArchiveCommand {
        @Option(
                names = "--since",
                paramLabel = "TIME",
                description = "Verify only what is needed from this time or revision on.")
        @Nullable
        String since;

        Verify(Console console) {
            super(console);
        }

        @Override
        public Integer call() {
            return inspector().verify(PointInTimeArgument.since(since));
        }
    }

    @Command(
            name = "log",
            description = "Lists who asked for which change, and when, as far back as an archive reaches.",
            footer = {
                "",
                "It lists requests, without values: one may have been rejected, and a transaction takes only one branch. Reads,"
                        + " and calls that were refused before they reached the log, are not in it. It names each gap in the log,"
                        + " and exits with 1 if one lies within a given --since or --until.",
                "",
                "Examples:",
                "  kv archive log /mnt/archive config/ --prefix",
                "  kv archive log s3://backups/prod --since 14:00 --until 14:10 -w json"
            })
    static final class Log extends ArchiveCommand {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "KEY",
                description = "List only the requests for this key.")
        @Nullable
        String key;

        @Mixin
        RangeOptions keys = new RangeOptions();

        @Option(
                names = "--since",
                paramLabel = "TIME",
                description = "The first time, such as " + HumanTimeParser.EXAMPLES + "; or a revision.")
        @Nullable
        String since;

        @Option(names = "--until", paramLabel = "TIME", description = "The last time or revision.")
        @Nullable
        String until;

        @Option(
                names = {"-w", "--write-out"},
                paramLabel = "FORMAT",
                description = FORMATS)
        Form form = Form.simple;

        Log(Console console) {
            super(console);
        }

        @Override
        public Integer call() {
            PointInTimeArgument from = PointInTimeArgument.since(since);
            PointInTimeArgument to =
                    until == null ? PointInTimeArgument.LATEST : PointInTimeArgument.of("--until", until);
            if (from.isAfter(to)) {
                throw CommandFailed.usage("--since is later than --until: swap them");
            }
            if (key != null || !keys.isSingle(null)) {
                key = Objects.requireNonNullElse(key, "");
                keys.check(key, null);
            }
            return inspector().log(from, to, key == null ? null : keys.of(key, null), form == Form.json);
        }
    }
}
