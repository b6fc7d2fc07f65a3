package io.lockstep.cli.keys;

import io.grpc.Status;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.input.ScriptLineReader;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.GoStyleFormat;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.BooleanConverter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RangeOptions;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ConnectionState;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.Registration;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "watch",
        description = "Prints the changes of a key or a range of keys, until interrupted.",
        footer = {
            "",
            "Examples:",
            "  kv watch greeting                      each change from now on",
            "  kv watch user/ --prefix --prev-kv      also prints the previous values",
            "  kv watch user/ --prefix --rev 1        all past changes, then the new ones",
            "  kv watch greeting --limit 1            waits for the next change, and exits",
            "  kv watch greeting -- ./notify.sh now   runs the command for each change",
            "",
            "A command after -- runs with ETCD_WATCH_REVISION, ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY and"
                    + " ETCD_WATCH_VALUE set. If it fails, kv exits with 1."
        })
public final class WatchCommand extends ClientCommand {
    private static final String KEY_VARIABLE = "ETCDCTL_WATCH_KEY";

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key, or the first key of the range.")
    @Nullable
    String key;

    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "The end of the range (exclusive).")
    @Nullable
    String end;

    @Mixin
    RangeOptions keys = new RangeOptions();

    @Option(names = "--rev", paramLabel = "N", description = "Start at this revision. Default: only new changes.")
    long revision;

    @Option(names = "--prev-kv", description = "Also print the previous value with each change.")
    boolean prevKv;

    @Option(names = "--progress-notify", description = "Print the current revision periodically while no key changes.")
    boolean progressNotify;

    @Option(names = "--limit", paramLabel = "N", description = "Exit with 0 after N changes. Default: no limit.")
    @Nullable
    Long limit;

    @Option(
            names = {"-i", "--interactive"},
            description = "Read lines from standard input: \"watch KEY\" with its options starts a watch, and"
                    + " \"progress\" prints the current revision.")
    boolean interactive;

    /** The command to run for each change; empty if there is none. */
    private List<String> command = List.of();

    /** With {@code -i}, the thread that reads the requests adds the watches. The main thread closes them. */
    private final List<Watch> watches = new CopyOnWriteArrayList<>();

    /** Completes at the limit, or with the first failure. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private long printedEvents;

    WatchCommand(Console console) {
        super(console);
    }

    /**
     * Extracts the command that follows {@code --}. If no key comes before the dashes, they introduce a key instead.
     *
     * @return the remaining arguments
     */
    public List<String> takeCommand(List<String> words) {
        int dashes = words.indexOf("--");
        if (dashes < 0 || dashes == words.size() - 1) {
            return words;
        }
        List<String> before = words.subList(0, dashes);
        WatchCommand parsed = new WatchCommand(console());
        try {
            BooleanConverter.into(new CommandLine(parsed))
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setExpandAtFiles(false)
                    .parseArgs(before.toArray(String[]::new));
        } catch (CommandLine.ParameterException mistake) {
            return before; // The full parse of the arguments reports the mistake later.
        }
        if (parsed.key == null && variable(KEY_VARIABLE).isEmpty()) {
            return words;
        }
        command = words.subList(dashes + 1, words.size()).stream()
                .map(RawArgumentBytes::text)
                .toList();
        return before;
    }

    @Override
    public boolean isLongRunning() {
        return true;
    }

    @Override
    public boolean readsInput() {
        return interactive;
    }

    @Override
    public void check() {
        if (limit != null && limit < 1) {
            throw CommandFailed.usage("--limit is " + limit + "; it must be 1 or more");
        }
        if (interactive) {
            checkInteractive();
            return;
        }
        if (key == null) {
            key = variable(KEY_VARIABLE)
                    .orElseThrow(() -> CommandFailed.usage("KEY is missing: give one, or \"\" --prefix for all keys"));
            end = variable("ETCDCTL_WATCH_RANGE_END").orElse(null);
        }
        keys.check(end);
        if (revision < 0) {
            throw CommandFailed.usage("--rev is " + revision + "; it must be 0 (from now on) or more");
        }
    }

    private void checkInteractive() {
        if (console().shared().isPresent()) {
            // The thread that reads the requests can't be stopped, and would take the shell's next line.
            throw CommandFailed.usage("-i does not work inside \"kv shell\": give a KEY instead");
        }
        if (key != null || !command.isEmpty() || !keys.isSingle(end) || revision != 0 || prevKv || progressNotify) {
            throw CommandFailed.usage(
                    "-i reads each watch from standard input: give its key, its options and its command there");
        }
    }

    private Optional<String> variable(String name) {
        return console().environment(name).map(RawArgumentBytes::ofText);
    }

    @Override
    public boolean printsProtobuf() {
        return true;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        if (output.format == Format.table) {
            output.printer().watch(console().buffer(), WatchResponse.getDefaultInstance());
        }
        if (interactive) {
            Thread.ofPlatform().name("kv-input").daemon().start(() -> readRequests(client));
        } else {
            start(client, this);
        }
        try (Registration _ = client.onConnectionChange(this::noteOutage)) {
            InterruptibleWait.await(ended);
            return CommandFailed.DONE;
        } finally {
            watches.forEach(Watch::close);
        }
    }

    /** @param options this command, or a line of its standard input */
    private void start(KvClient client, WatchCommand options) {
        KeyRange range = options.keys.of(Objects.requireNonNull(options.key), options.end);
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setStartRevision(options.revision)
                .setPrevKv(options.prevKv)
                .setProgressNotify(options.progressNotify)
                .build();
        try {
            watches.add(client.raw().watch(request, new Printing(options.command)));
        } catch (DefiniteFailure notStarted) {
            throw notStarted.code() == Status.Code.FAILED_PRECONDITION ? canceled(notStarted.reason()) : notStarted;
        }
    }

    private static CommandFailed canceled(String reason) {
        return new CommandFailed("watch was canceled (" + reason + ")");
    }

    /** As in etcdctl, the end of the input is a failure. With {@code --limit}, the watches continue instead. */
    private void readRequests(KvClient client) {
        try {
            ScriptLineReader input = console().lines();
            for (Optional<String> line = input.next(""); line.isPresent(); line = input.next("")) {
                runRequest(client, line.get());
            }
            if (limit == null || watches.isEmpty()) {
                throw new CommandFailed("standard input has ended: keep it open for as long as the watches should run");
            }
        } catch (IOException unreadable) {
            ended.completeExceptionally(new UncheckedIOException("cannot read standard input", unreadable));
        } catch (RuntimeException failed) {
            ended.completeExceptionally(failed);
        }
    }

    private void runRequest(KvClient client, String line) {
        try {
            List<String> words = TxnLineParser.words(line);
            if (words.equals(List.of("progress"))) {
                watches.forEach(Watch::askProgress);
            } else if (!words.isEmpty()) {
                start(client, parseRequest(words));
            }
        } catch (IllegalArgumentException wrong) {
            throw CommandFailed.usage(RawArgumentBytes.shortened(line.strip()) + ": " + wrong.getMessage());
        }
    }

    private WatchCommand parseRequest(List<String> words) {
        if (!words.get(0).equals("watch")) {
            throw new IllegalArgumentException("write \"watch KEY\" or \"progress\"");
        }
        WatchCommand request = new WatchCommand(console());
        List<String> arguments = request.takeCommand(words.subList(1, words.size()));
        TxnParser.parse(request, words.subList(0, 1 + arguments.size()));
        if (request.interactive || request.limit != null || request.output.given != null || request.output.hex) {
            throw new IllegalArgumentException("-i, --limit, -w and --hex belong on the command line");
        }
        return request;
    }

    private void noteOutage(ConnectionState state) {
        if (state != ConnectionState.CONNECTED) {
            console()
                    .note((state == ConnectionState.NO_LEADER
                                    ? "no endpoint reaches a majority"
                                    : "no endpoint answers")
                            + "; the watch waits until one does");
        }
    }

    private final class Printing implements WatchListener {
        private final List<String> command;

        Printing(List<String> command) {
            this.command = command;
        }

        @Override
        public void onAnswer(WatchResponse response) {
            try {
                print(response, command);
            } catch (RuntimeException e) {
                ended.completeExceptionally(e);
            }
        }

        @Override
        public void onCompacted(WatchResponse response) {
            if (output.format == Format.json) {
                onAnswer(response);
            }
            onRefused(
                    !response.getCancelReason().isEmpty()
                            ? response.getCancelReason()
                            : "etcdserver: mvcc: required revision has been compacted; the oldest that is left is "
                                    + response.getCompactRevision());
        }

        @Override
        public void onRefused(String reason) {
            ended.completeExceptionally(canceled(reason));
        }
    }

    /** Synchronized, because with {@code -i} each watch may call this on a thread of its own. */
    private synchronized void print(WatchResponse whole, List<String> command) {
        if (ended.isDone()) {
            return;
        }
        WatchResponse response = limit == null || whole.getEventsCount() <= limit - printedEvents
                ? whole
                : whole.toBuilder()
                        .clearEvents()
                        .addAllEvents(whole.getEventsList().subList(0, (int) (limit - printedEvents)))
                        .build();
        OutputBuffer out = console().buffer();
        if (response.getEventsCount() == 0 && !response.getCanceled()) {
            out.line("progress notify: " + response.getHeader().getRevision());
        }
        output.printer().watch(out, response);
        if (command.isEmpty()) {
            print(out);
        } else {
            print(out, "\"" + command.get(0) + "\" is not run for further changes");
        }
        try {
            for (Event event : response.getEventsList()) {
                execute(command, event, response.getHeader().getRevision());
            }
        } catch (IOException failed) {
            throw new UncheckedIOException("watch", failed);
        }
        printedEvents += response.getEventsCount();
        if (limit != null && printedEvents == limit) {
            ended.complete(null);
        }
    }

    /** Runs the command and waits for it, so that changes are handled in order. */
    private static void execute(List<String> command, Event event, long revision) throws IOException {
        if (command.isEmpty()) {
            return;
        }
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        Map<String, String> environment = builder.environment();
        environment.put("ETCD_WATCH_REVISION", Long.toString(revision));
        environment.put("ETCD_WATCH_EVENT_TYPE", '"' + event.getType().name() + '"');
        environment.put("ETCD_WATCH_KEY", GoStyleFormat.quote(event.getKv().getKey()));
        environment.put("ETCD_WATCH_VALUE", GoStyleFormat.quote(event.getKv().getValue()));
        int exitCode = builder.start().onExit().join().exitValue();
        if (exitCode != 0) {
            throw new CommandFailed("\"" + command.get(0) + "\" ended with " + exitCode
                    + "; to repeat it and continue, add --rev " + event.getKv().getModRevision());
        }
    }
}
