package io.lockstep.cli.lease;

import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TtlSecondsConverter;
import io.lockstep.client.ClientException;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.Lock;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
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
        description = "Acquires a lock, and holds it until interrupted or until a given command exits.",
        footer = {
            "",
            "COMMAND runs with ETCD_LOCK_KEY and ETCD_LOCK_REV set, and kv exits with its exit code. If kv is asked to"
                    + " terminate, it keeps the lock until COMMAND has exited.",
            "",
            "If the lock is lost, kv says so at once, and its exit code is not 0. Another holder may then run, so"
                    + " use --stop-on-loss unless COMMAND must never be interrupted.",
            "",
            "Examples:",
            "  kv lock jobs                                   holds the lock until Ctrl-C",
            "  kv lock jobs --stop-on-loss -- ./nightly.sh    holds the lock while the script runs"
        })
final class LockCommand extends ClientCommand {
    private static final String KEY_VARIABLE = "ETCD_LOCK_KEY";

    /** A timeout that is effectively infinite. */
    static final Duration FOREVER = Duration.ofDays(365);

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
    String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "The command to run while the lock is held.")
    @Nullable
    List<String> command;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            defaultValue = "10",
            converter = TtlSecondsConverter.class,
            description = "If this process dies, the lock is released after this many seconds. Default: 10.")
    long ttlSeconds;

    @Option(
            names = "--stop-on-loss",
            description = "If the lock is lost, stop COMMAND and its child processes: with SIGTERM, and after "
                    + ProcessTree.GRACE_SECONDS + " seconds with SIGKILL.")
    boolean stopOnLoss;

    /** Guards the two fields below, which the main thread and the shutdown hook both use. */
    private final Object starting = new Object();

    private @Nullable Process running;
    private boolean ending;

    LockCommand(Console console) {
        super(console);
    }

    @Override
    public boolean isLongRunning() {
        return true;
    }

    /** Rejects an unsupported output format before waiting for the lock. */
    @Override
    public void check() {
        if (stopOnLoss && command == null) {
            throw CommandFailed.usage("--stop-on-loss needs a COMMAND to stop: write it after --");
        }
        output.printer().get(console().buffer(), RangeResponse.getDefaultInstance());
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        try (Lease lease = client.keys().openLease(Duration.ofSeconds(ttlSeconds))) {
            Thread onShutdown = new Thread(() -> {
                awaitCommand();
                lease.close();
            });
            Runtime.getRuntime().addShutdownHook(onShutdown);
            try (Lock lock = acquire(client, lease)) {
                RangeResponse held =
                        InterruptibleWait.await(client.raw().range(GetOptions.DEFAULT.toRequest(lock.key())));
                if (held.getKvsCount() == 0 || !lock.isHeld()) {
                    throw new CommandFailed(lost("lock"));
                }
                return command == null ? hold(held, lock) : supervise(start(command, held), lock, client);
            } finally {
                InterruptibleWait.removeShutdownHook(onShutdown);
            }
        }
    }

    private Lock acquire(KvClient client, Lease lease) {
        try (ProgressIndicator unused = ProgressIndicator.of(console(), "waiting for the lock")) {
            return client.keys().lock(RawArgumentBytes.text(name), lease, FOREVER);
        }
    }

    private int hold(RangeResponse held, Lock lock) {
        OutputBuffer line = console().buffer();
        output.printer().get(line, held);
        print(line, "the lock was released");
        return awaitLoss("lock", lock.lost());
    }

    static int awaitLoss(String what, CompletableFuture<Void> lost) {
        InterruptibleWait.await(lost);
        throw new CommandFailed(lost(what));
    }

    private static String lost(String what) {
        return "the " + what
                + " was lost: its key was deleted, or its lease was revoked or could not be renewed in time";
    }

    /** Waits for the child process, so that the shutdown hook does not release the lock while it runs. */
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

    private Process start(List<String> command, RangeResponse held) {
        ProcessBuilder builder =
                new ProcessBuilder(command.stream().map(RawArgumentBytes::text).toList()).inheritIO();
        builder.environment().put(KEY_VARIABLE, held.getKvs(0).getKey().toStringUtf8());
        builder.environment()
                .put("ETCD_LOCK_REV", Long.toString(held.getHeader().getRevision()));
        try {
            synchronized (starting) {
                if (ending) {
                    throw InterruptibleWait.interrupted(); // the shutdown hook is releasing the lock
                }
                running = builder.start();
                return running;
            }
        } catch (IOException notThere) {
            throw new CommandFailed(
                    "cannot run \"" + RawArgumentBytes.text(command.get(0)) + "\": " + notThere.getMessage());
        }
    }

    /** Waits for the command. Its success counts only if the lock was held to the end. */
    private int supervise(Process process, Lock lock, KvClient client) {
        try {
            InterruptibleWait.await(CompletableFuture.anyOf(process.onExit(), lock.lost()));
            if (!process.isAlive()) {
                // Ask isEnding last: the shutdown hook may release the lock during the check.
                if (isStillHeld(lock, client) || isEnding()) {
                    return process.exitValue();
                }
                console().error(lost("lock") + "; the command has ended, but another holder may have run next to it");
            } else if (stopOnLoss) {
                console().error(lost("lock") + "; stopping the command");
                ProcessTree.stop(process, KEY_VARIABLE + "=" + lock.key().toStringUtf8());
                return CommandFailed.FAILED;
            } else {
                console().error(lost("lock") + "; the command continues without it (--stop-on-loss would stop it)");
            }
            int exitCode = InterruptibleWait.await(process.onExit()).exitValue();
            return exitCode == CommandFailed.DONE ? CommandFailed.FAILED : exitCode;
        } finally {
            process.destroy();
            InterruptibleWait.await(process.onExit());
        }
    }

    /** Asks the cluster too, because the client takes a second to notice a deleted key or a revoked lease. */
    private static boolean isStillHeld(Lock lock, KvClient client) {
        try {
            return lock.isHeld()
                    && InterruptibleWait.await(client.raw()
                                    .txn(Txn.when(lock.held())
                                            .then(Op.get(lock.key()))
                                            .toRequest()))
                            .getSucceeded();
        } catch (ClientException unreachable) {
            return true; // the lease had not expired when the command ended
        }
    }

    private boolean isEnding() {
        synchronized (starting) {
            return ending;
        }
    }
}
