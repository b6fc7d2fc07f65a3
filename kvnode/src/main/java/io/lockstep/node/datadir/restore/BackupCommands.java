package io.lockstep.node.datadir.restore;

import io.lockstep.node.base.LogTextEscaper;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.Founding;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.SettingFlags;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.host.TlsPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code kv snapshot status|restore}: the commands for backups that need no server. Names and output are etcdctl's. */
@Command(
        name = "snapshot",
        mixinStandardHelpOptions = true,
        description = "Inspects a backup, or restores a new cluster from it.",
        subcommands = {BackupCommands.Status.class, BackupCommands.RestoreCommand.class})
public final class BackupCommands {
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final String SOURCES = "A backup, a snapshot file of etcd, or the data directory of a stopped etcd.";

    private ReadProgressListener display = ReadProgressListener.NONE;
    private String program = "kv snapshot";
    private Function<String, Path> defaultDirectory = Settings::standardDataDirectory;

    /** Returns these commands for a program of another name, with its own default for a member's data directory. */
    static BackupCommands of(String program, Function<String, Path> defaultDirectory) {
        BackupCommands commands = new BackupCommands();
        commands.program = program;
        commands.defaultDirectory = defaultDirectory;
        return commands;
    }

    /** Returns the exit code. An error is one line on standard error. */
    public static int run(String... arguments) {
        return run(ReadProgressListener.NONE, arguments);
    }

    /** Like {@link #run(String...)}, and reports the progress to {@code display}. */
    public static int run(ReadProgressListener display, String... arguments) {
        if ("etcdctl".equals(System.getenv("KV_ENTRY_POINT"))) {
            return EtcdutlCommand.run(
                    System.getenv(),
                    Stream.concat(Stream.of("snapshot"), Stream.of(arguments)).toList());
        }
        BackupCommands command = new BackupCommands();
        command.display = display;
        CommandLine line = new CommandLine(command).setCommandName(command.program);
        if (arguments.length > 0 && arguments[0].equals("restore")) {
            try {
                line.setDefaultValueProvider(SettingSources.of(List.of(arguments), System.getenv(), Settings.names()));
            } catch (ConfigException e) {
                System.err.println("kv snapshot: " + LogTextEscaper.of(String.valueOf(e.getMessage())));
                return USAGE;
            }
        }
        return command.execute(line, arguments);
    }

    int execute(CommandLine line, String... arguments) {
        line.setParameterExceptionHandler((e, args) -> {
            listener().warning(String.valueOf(e.getMessage()));
            return USAGE;
        });
        line.setExecutionExceptionHandler((e, failed, parsed) -> {
            listener().warning(ExceptionMessages.of(e));
            return e instanceof ConfigException ? USAGE : FAILED;
        });
        CommandLine.ITypeConverter<Boolean> onOrOff = SettingFlags::truth;
        return line.registerConverter(Boolean.class, onOrOff)
                .registerConverter(boolean.class, onOrOff)
                .execute(arguments);
    }

    ReadProgressListener listener() {
        return new ReadProgressListener() {
            @Override
            public void progress(String step, long doneBytes, long totalBytes) {
                display.progress(step, doneBytes, totalBytes);
            }

            @Override
            public void warning(String line) {
                System.err.println(program + ": " + LogTextEscaper.of(line));
            }
        };
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description =
                    "Verifies a backup, or etcd's snapshot file or data directory, and prints its hash, revision, key count and size.")
    static final class Status implements Callable<Integer> {
        private static final List<String> HEADINGS = List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE");

        @ParentCommand
        private @Nullable BackupCommands parent;

        @Parameters(index = "0", paramLabel = "FILE", description = SOURCES)
        private @Nullable Path file;

        @Option(
                names = {"-w", "--write-out"},
                paramLabel = "simple|json|table|fields",
                defaultValue = "simple")
        private String format = "simple";

        @Override
        public Integer call() throws IOException {
            BackupSummary backup = BackupSummary.of(
                    Objects.requireNonNull(file), Objects.requireNonNull(parent).listener());
            int hash = backup.hash();
            List<String> cells = List.of(
                    Integer.toHexString(hash),
                    Long.toString(backup.revision()),
                    Long.toString(backup.keys()),
                    size(backup.sizeBytes()));
            System.out.println(
                    switch (format) {
                        case "simple" -> String.join(", ", cells);
                        case "json" ->
                            "{\"hash\":" + Integer.toUnsignedLong(hash) + ",\"revision\":" + backup.revision()
                                    + ",\"totalKey\":" + backup.keys() + ",\"totalSize\":" + backup.sizeBytes()
                                    + "}";
                        case "fields" ->
                            "\"Hash\" : " + Integer.toUnsignedLong(hash) + "\n\"Revision\" : " + backup.revision()
                                    + "\n\"Keys\" : " + backup.keys() + "\n\"Size\" : " + backup.sizeBytes();
                        case "table" -> table(HEADINGS, cells);
                        default ->
                            throw new ConfigException("-w: \"" + format + "\" is none of simple, json, table, fields");
                    });
            return 0;
        }

        static String table(List<String> headings, List<String> cells) {
            StringBuilder rule = new StringBuilder("+");
            StringBuilder head = new StringBuilder("|");
            StringBuilder row = new StringBuilder("|");
            for (int i = 0; i < cells.size(); i++) {
                String heading = headings.get(i);
                int width = Math.max(heading.length(), cells.get(i).length());
                int left = (width - heading.length()) / 2;
                rule.append("-".repeat(width + 2)).append('+');
                head.append(' ')
                        .append(" ".repeat(left))
                        .append(heading)
                        .append(" ".repeat(width - heading.length() - left))
                        .append(" |");
                row.append(' ')
                        .append(" ".repeat(width - cells.get(i).length()))
                        .append(cells.get(i))
                        .append(" |");
            }
            return String.join("\n", rule, head, rule, row, rule);
        }

        /** Formats a size in powers of 1000, with one decimal place for values below ten. */
        private static String size(long bytes) {
            String[] units = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
            double value = bytes;
            int unit = 0;
            while (value >= 1000 && unit < units.length - 1) {
                value /= 1000;
                unit++;
            }
            return String.format(Locale.ROOT, value < 9.95 && unit > 0 ? "%.1f %s" : "%.0f %s", value, units[unit]);
        }
    }

    @Command(
            name = "restore",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Restores a backup as one member of a new cluster, into a data directory that is absent"
                    + " or empty. Restore each member from the same file and with the same options, then start"
                    + " them. Reads the same variables and settings file as a node.")
    static final class RestoreCommand implements Callable<Integer> {
        private static final List<String> DEFAULT_PEERS = List.of("localhost:2380", "127.0.0.1:2380");

        @ParentCommand
        private @Nullable BackupCommands parent;

        @Parameters(index = "0", paramLabel = "FILE", description = SOURCES)
        private @Nullable Path file;

        @Mixin
        private final SettingFlags flags = new SettingFlags(List.of(
                Settings.NAME,
                Settings.DATA_DIR,
                Settings.INITIAL_CLUSTER,
                Settings.INITIAL_ADVERTISE_PEER_URLS,
                Settings.LISTEN_PEER_URLS,
                Settings.INITIAL_CLUSTER_TOKEN,
                Settings.QUOTA_BACKEND_BYTES,
                Settings.CONFIG_FILE));

        @Option(
                names = "--bump-revision",
                paramLabel = "N",
                description =
                        "Skip exactly this many revisions. By default, the new cluster skips all that clients can have seen since the backup.")
        private long bump = BackupRestorer.BY_CLOCK;

        @Option(
                names = "--mark-compacted",
                description = "Goes with --bump-revision, as in etcdutl: the history is then compacted.")
        private boolean markCompacted;

        @Option(
                names = "--skip-hash-check",
                description =
                        "Accept a file whose SHA-256 does not match, or etcd's data without its log or with the alarm CORRUPT.")
        private boolean skipDigest;

        @Option(
                names = "--follow",
                paramLabel = "HOST:PORT",
                split = ",",
                description =
                        "Start as a standby of the cluster at these client addresses, from the backup's revision on. The"
                                + " backup must be of that cluster, or of another one that follows it.")
        private List<String> source = List.of();

        /** A settings file may name the members this way, but a restore does not look them up. */
        @Option(names = "--discovery-srv", hidden = true)
        private String discoveryDomain = "";

        @Override
        public Integer call() throws IOException {
            String name = flags.value(Settings.NAME);
            Map<String, HostPort> members =
                    flags.given(Settings.INITIAL_CLUSTER).orElseGet(() -> alone(name));
            flags.given(Settings.INITIAL_ADVERTISE_PEER_URLS).ifPresent(url -> Founding.check(name, url, members));
            Path target = flags.given(Settings.DATA_DIR)
                    .orElseGet(() ->
                            Objects.requireNonNull(parent).defaultDirectory.apply(name));
            BackupRestorer restore = new BackupRestorer(
                    name,
                    target,
                    members,
                    flags.value(Settings.INITIAL_CLUSTER_TOKEN),
                    bump,
                    markCompacted,
                    skipDigest,
                    source.stream().map(RestoreCommand::clientAddress).toList());
            try {
                BackupManifest manifest = restore.from(
                        Objects.requireNonNull(file),
                        Objects.requireNonNull(parent).listener(),
                        flags.value(Settings.QUOTA_BACKEND_BYTES));
                long revision = manifest.getRevision() + (restore.jumpsByClock() ? 0 : restore.skipped(manifest));
                System.out.println("restored revision " + revision + " with "
                        + manifest.getKeys() + " keys for member " + name + " in " + target
                        + (source.isEmpty() ? "" : ", to follow " + String.join(",", source)));
                return 0;
            } catch (UncheckedIOException | StorageException e) {
                throw new IOException("the backup can't be restored into " + target, e);
            }
        }

        /** An address without a scheme is stored as it is, because the node's settings decide whether it means TLS. */
        private static String clientAddress(String endpoint) {
            return TlsPolicy.hasScheme(endpoint)
                    ? HostPort.parse("follow", endpoint).url()
                    : HostPort.parse("follow", "http://" + endpoint).authority();
        }

        /**
         * Returns a cluster of this member alone. As in etcd, a member with a name or an address of its own must list its
         * cluster, because members that were restored without that list would each serve their own. A node's settings
         * file without other members says that there are none.
         */
        private Map<String, HostPort> alone(String name) {
            HostPort own = ownAddress();
            boolean isDefault = name.equals(Settings.NAME.standard()) && DEFAULT_PEERS.contains(own.authority());
            if (!discoveryDomain.isEmpty()
                    || (!isDefault && flags.given(Settings.CONFIG_FILE).isEmpty())) {
                throw new ConfigException(
                        "--initial-cluster is missing: list all members of the new cluster. If this is"
                                + " the only one, add --initial-cluster " + name + "=" + own.url());
            }
            return Map.of(name, own);
        }

        /** The peer address for a single-member cluster: the advertised one, or else the one to listen on. */
        private HostPort ownAddress() {
            return flags.given(Settings.INITIAL_ADVERTISE_PEER_URLS)
                    .or(() -> flags.given(Settings.LISTEN_PEER_URLS).filter(url -> !url.isAnyAddress()))
                    .orElseGet(Settings.LISTEN_PEER_URLS::standard);
        }
    }
}
