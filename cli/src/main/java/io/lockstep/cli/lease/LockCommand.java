package io.lockstep.cli.lease;

import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.SecondsConverter;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.Lock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "lock",
        description = "Waits for a lock and holds it, until you end it or a command is done.",
        footer = {
            "",
            "The command sees ETCD_LOCK_KEY and ETCD_LOCK_REV, and its exit code is this one's.",
            "",
            "Examples:",
            "  kv lock jobs                           holds it until Ctrl-C",
            "  kv lock jobs -- ./nightly.sh --all     holds it while the script runs, also if this process is asked to"
                    + " end"
        })
final class LockCommand extends ClientCommand {
    /** As good as for ever. */
    static final Duration PATIENCE = Duration.ofDays(365);

    @Parameters(index = "0", paramLabel = "NAME")
    String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "What to run while the lock is held.")
    @Nullable
    List<String> command;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            defaultValue = "10",
            converter = SecondsConverter.class,
            description = "After this time others get the lock if this process is gone. Default: 10.")
    long ttlSeconds;

    /** Between the command's start and a signal that ends this process. */
    private final Object starting = new Object();

    private @Nullable Process running;
    private boolean ending;

    LockCommand(Console console) {
        super(console);
    }

    @Override
    public boolean lasts() {
        return true;
    }

    /** Whether the lock can be shown at all, before it is waited for. */
    @Override
    public void check() {
        output.printer().get(console().text(), RangeResponse.getDefaultInstance());
    }

    @Override
    public int run(KvClient client, Text out) {
        try (Lease lease = client.keys().openLease(Duration.ofSeconds(ttlSeconds))) {
            Thread farewell = new Thread(() -> {
                awaitCommand();
                lease.close();
            });
            Runtime.getRuntime().addShutdownHook(farewell);
            try (Lock lock = acquire(client, lease)) {
                RangeResponse held = Waiting.on(client.raw().range(GetOptions.DEFAULT.toRequest(lock.key())));
                return command == null ? hold(held, lock) : execute(command, held);
            } finally {
                Waiting.removeShutdownHook(farewell);
            }
        }
    }

    private Lock acquire(KvClient client, Lease lease) {
        try (Progress unused = Progress.of(console(), "waiting for the lock")) {
            return client.keys().lock(Bytes.text(name), lease, PATIENCE);
        }
    }

    private int hold(RangeResponse held, Lock lock) {
        Text line = console().text();
        output.printer().get(line, held);
        print(line);
        return awaitLoss("lock", lock.lost());
    }

    static int awaitLoss(String what, CompletableFuture<Void> lost) {
        var unused = Waiting.on(lost);
        throw lost(what);
    }

    private static CommandFailed lost(String what) {
        return new CommandFailed("the " + what
                + " was lost: its key was deleted, or its lease was revoked or could not be renewed in time");
    }

    /** Others may have the lock when it has ended, and not before. */
    private void awaitCommand() {
        Process last;
        synchronized (starting) {
            ending = true;
            last = running;
        }
        if (last != null) {
            last.onExit().join();
        }
    }

    private int execute(List<String> command, RangeResponse held) {
        if (held.getKvsCount() == 0) {
            throw lost("lock");
        }
        ProcessBuilder builder =
                new ProcessBuilder(command.stream().map(Bytes::text).toList()).inheritIO();
        builder.environment().put("ETCD_LOCK_KEY", held.getKvs(0).getKey().toStringUtf8());
        builder.environment()
                .put("ETCD_LOCK_REV", Long.toString(held.getHeader().getRevision()));
        try {
            Process process;
            synchronized (starting) {
                if (ending) {
                    throw Waiting.interrupted(); // without the lock
                }
                process = builder.start();
                running = process;
            }
            return awaitEnd(process);
        } catch (IOException notThere) {
            throw new CommandFailed("cannot run \"" + Bytes.text(command.get(0)) + "\": " + notThere.getMessage());
        } catch (InterruptedException ended) {
            throw Waiting.interrupted();
        }
    }

    private static int awaitEnd(Process process) throws InterruptedException {
        try {
            return process.waitFor();
        } finally {
            if (process.isAlive()) {
                process.destroy();
                var unused = process.waitFor();
            }
        }
    }
}
