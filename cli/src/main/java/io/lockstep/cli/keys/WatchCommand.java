package io.lockstep.cli.keys;

import io.grpc.Status;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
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
import java.util.concurrent.CompletableFuture;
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
            "  kv watch greeting -- ./notify.sh now   runs the command for each change",
            "",
            "A command after -- runs with ETCD_WATCH_REVISION, ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY and"
                    + " ETCD_WATCH_VALUE set. If it fails, kv exits with 1."
        })
public final class WatchCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the first key of the range.")
    String key = "";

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

    /** The command to run for each change; empty if there is none. */
    private List<String> command = List.of();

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
        try {
            BooleanConverter.into(new CommandLine(new WatchCommand(console())))
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setExpandAtFiles(false)
                    .parseArgs(before.toArray(String[]::new));
        } catch (CommandLine.MissingParameterException noKey) {
            return words;
        } catch (CommandLine.ParameterException mistake) {
            return before; // The full parse of the arguments reports the mistake later.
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
    public void check() {
        keys.check(end);
        if (revision < 0) {
            throw CommandFailed.usage("--rev is " + revision + "; it must be 0 (from now on) or more");
        }
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        if (output.format == Format.table) {
            output.printer().watch(console().buffer(), WatchResponse.getDefaultInstance());
        }
        KeyRange range = keys.of(key, end);
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setStartRevision(revision)
                .setPrevKv(prevKv)
                .setProgressNotify(progressNotify)
                .build();
        CompletableFuture<String> ended = new CompletableFuture<>();
        try (Watch watch = client.raw().watch(request, new Printing(ended));
                Registration _ = client.onConnectionChange(this::noteOutage)) {
            throw new CommandFailed("watch was canceled (" + InterruptibleWait.await(ended) + ")");
        } catch (DefiniteFailure notStarted) {
            if (notStarted.code() != Status.Code.FAILED_PRECONDITION) {
                throw notStarted;
            }
            throw new CommandFailed("watch was canceled (" + notStarted.reason() + ")");
        }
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
        private final CompletableFuture<String> ended;

        Printing(CompletableFuture<String> ended) {
            this.ended = ended;
        }

        @Override
        public void onAnswer(WatchResponse answer) {
            try {
                if (!ended.isDone()) {
                    print(answer);
                }
            } catch (RuntimeException e) {
                ended.completeExceptionally(e);
            }
        }

        @Override
        public void onCompacted(WatchResponse answer) {
            if (output.format == Format.json) {
                print(answer);
            }
            ended.complete(
                    !answer.getCancelReason().isEmpty()
                            ? answer.getCancelReason()
                            : "etcdserver: mvcc: required revision has been compacted; the oldest that is left is "
                                    + answer.getCompactRevision());
        }

        @Override
        public void onRefused(String reason) {
            ended.complete(reason);
        }
    }

    private void print(WatchResponse answer) {
        OutputBuffer out = console().buffer();
        if (answer.getEventsCount() == 0 && !answer.getCanceled()) {
            out.line("progress notify: " + answer.getHeader().getRevision());
        }
        output.printer().watch(out, answer);
        if (command.isEmpty()) {
            print(out);
        } else {
            print(out, "\"" + command.get(0) + "\" is not run for further changes");
        }
        try {
            for (Event event : answer.getEventsList()) {
                execute(event, answer.getHeader().getRevision());
            }
        } catch (IOException failed) {
            throw new UncheckedIOException("watch", failed);
        }
    }

    /** Runs the command and waits for it, so that changes are handled in order. */
    private void execute(Event event, long revision) throws IOException {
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
