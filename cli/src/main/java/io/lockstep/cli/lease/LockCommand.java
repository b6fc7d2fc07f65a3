package io.lockstep.cli.lease;

import io.grpc.Status;
import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TtlSecondsConverter;
import io.lockstep.client.Busy;
import io.lockstep.client.ClientException;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.Lock;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Stack;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "lock",
        description = "Acquires a lock, and holds it until interrupted or until a given command exits.",
        footer = {
            "",
            "All words after the name of COMMAND are its arguments. It runs with ETCD_LOCK_KEY and ETCD_LOCK_REV set,"
                    + " and kv exits with its exit code. If kv is asked to terminate, it keeps the lock until COMMAND"
                    + " has exited.",
            "",
            "If the lock is lost or about to expire, kv stops COMMAND and its child processes, and exits with 1. It sends"
                    + " SIGTERM, and at most 2 seconds later SIGKILL. The same happens if kv itself is killed.",
            "",
            "Examples:",
            "  kv lock jobs                             holds the lock until Ctrl-C",
            "  kv lock jobs --ttl 60 ./nightly.sh -v    holds the lock while the script runs",
            "  kv lock jobs --wait 0 ./nightly.sh       runs the script only if the lock is free"
        })
final class LockCommand extends ClientCommand {
    private static final String KEY_VARIABLE = "ETCD_LOCK_KEY";

    /** How long before the lease's end the command gets SIGTERM, at most. */
    private static final Duration MAX_NOTICE = Duration.ofMillis(2500);

    /** A timeout that is effectively infinite. */
    static final Duration FOREVER = Duration.ofDays(365);

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
    String name = "";

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            parameterConsumer = RemainingWords.class,
            description = "The command to run while the lock is held.")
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
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.OrZero.class,
            description = "If others still hold the lock after this time, such as 30s or 0, exit with 75 and don't run"
                    + " COMMAND. Default: no limit.")
    Duration maxWait = FOREVER;

    /** Takes all words from the command's name on, so that none of them is mistaken for an option of kv. */
    static final class RemainingWords implements IParameterConsumer {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's interface has a Stack
        public void consumeParameters(Stack<String> words, ArgSpec parameter, CommandSpec spec) {
            List<String> command = new ArrayList<>();
            while (!words.isEmpty()) {
                command.add(words.pop());
            }
            parameter.setValue(command);
        }
    }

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
        output.printer().get(console().buffer(), RangeResponse.getDefaultInstance());
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        return withLease(client, ttlSeconds, this::awaitCommand, lease -> {
            try (Lock lock = acquire(client, lease)) {
                RangeResponse held =
                        InterruptibleWait.await(client.raw().range(GetOptions.DEFAULT.toRequest(lock.key())));
                if (held.getKvsCount() == 0 || !lock.isHeld()) {
                    throw new CommandFailed(lost("lock"));
                }
                if (command == null) {
                    return hold(held, lock);
                }
                String variable = KEY_VARIABLE + "=" + lock.key().toStringUtf8();
                // The last fifth of the notice is left for SIGKILL to take effect.
                Duration grace = notice(lease).multipliedBy(4).dividedBy(5);
                try (CommandWatchdog watchdog = CommandWatchdog.start(variable, grace)) {
                    Process process = start(command, held);
                    watchdog.guard(process);
                    return supervise(process, watchdog, lock, lease, client);
                }
            }
        });
    }

    /**
     * Runs the work under a lease, which is revoked at the end, or when a signal ends the process.
     *
     * @param onSignal runs before a signal revokes the lease, and may block
     */
    static int withLease(KvClient client, long ttlSeconds, Runnable onSignal, ToIntFunction<Lease> work) {
        try (Lease lease = client.keys().openLease(Duration.ofSeconds(ttlSeconds))) {
            AtomicBoolean revokedBySignal = new AtomicBoolean(); // set by the hook, read by the main thread
            Thread hook = new Thread(() -> {
                onSignal.run();
                revokedBySignal.set(true);
                lease.close();
            });
            Runtime.getRuntime().addShutdownHook(hook);
            try {
                return work.applyAsInt(lease);
            } catch (ClientException | CommandFailed failed) {
                if (revokedBySignal.get()) {
                    throw InterruptibleWait.interrupted();
                }
                if (failed instanceof ClientException ended && ended.code() == Status.Code.CANCELLED) {
                    throw new CommandFailed(
                            "stopped waiting, because " + ended.reason()
                                    + "; see \"kv endpoint status\" and try again, with a longer --ttl if the cluster was down or slow");
                }
                throw failed;
            } finally {
                InterruptibleWait.removeShutdownHook(hook);
            }
        }
    }

    private Lock acquire(KvClient client, Lease lease) {
        try (ProgressIndicator _ = ProgressIndicator.of(console(), "waiting for the lock")) {
            return client.keys().lock(RawArgumentBytes.text(name), lease, maxWait);
        } catch (Busy busy) {
            throw CommandFailed.conflict("the lock " + RawArgumentBytes.quoted(name) + " is taken (" + busy.reason()
                    + "): try again later, or give a longer --wait");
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
    private int supervise(Process process, CommandWatchdog watchdog, Lock lock, Lease lease, KvClient client) {
        try {
            boolean isExpiring = expiresFirst(lease, CompletableFuture.anyOf(process.onExit(), lock.lost()));
            if (process.isAlive()) {
                String why = isExpiring ? "the lock is about to expire: its lease could not be renewed" : lost("lock");
                console().error(why + "; stopping the command");
                watchdog.stop(process);
                return CommandFailed.FAILED;
            }
            // Ask isEnding last: the shutdown hook may release the lock during the check.
            if (isStillHeld(lock, client) || isEnding()) {
                return process.exitValue();
            }
            console().error(lost("lock") + "; the command has ended, but another holder may have run next to it");
            return process.exitValue() == CommandFailed.DONE ? CommandFailed.FAILED : process.exitValue();
        } finally {
            process.destroy();
            InterruptibleWait.await(process.onExit());
        }
    }

    /** A renewal that hangs is repeated at another member with a third of the TTL left, so the notice is shorter. */
    private static Duration notice(Lease lease) {
        return Collections.min(List.of(MAX_NOTICE, lease.ttl().dividedBy(4)));
    }

    /** Waits for the event, but returns true as soon as the lease has no more time left than the notice. */
    private static boolean expiresFirst(Lease lease, CompletableFuture<?> event) {
        Duration notice = notice(lease);
        CountDownLatch happened = new CountDownLatch(1);
        event.thenRun(happened::countDown);
        try {
            while (!happened.await(lease.timeLeft().minus(notice).toNanos(), TimeUnit.NANOSECONDS)) {
                if (lease.timeLeft().compareTo(notice) <= 0) {
                    return lease.isAlive();
                }
            }
            return false;
        } catch (InterruptedException ended) {
            throw InterruptibleWait.interrupted();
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
