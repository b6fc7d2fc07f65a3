package io.lockstep.examples;

import io.lockstep.client.ClientException;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.UnknownOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A fresh prefix that sites a and b share for one run of an example. Closing it removes all of its traces. */
final class TemporarySharedPrefix implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 20;

    private final KvClient a;
    private final KvClient b;
    private final ExampleKeyPrefix keyPrefix;

    /** Without this hook, Ctrl-C would leave a shared prefix with a cut link behind. */
    private final Thread removeAtExit = new Thread(this::remove);

    /** The sites did not exchange their changes in time. */
    static final class NotConverged extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotConverged(String message) {
            super(message);
        }
    }

    /** @throws ClientException if the sites can't share a prefix */
    TemporarySharedPrefix(KvClient a, KvClient b, String example) {
        this.a = a;
        this.b = b;
        this.keyPrefix = ExampleKeyPrefix.fresh(example);
        ShareOptions options = ShareOptions.DEFAULT
                .withRule(SharedPrefix.Rule.KEEP)
                .withName("a")
                .withTheirName("b");
        try {
            BlockingCalls.of(a.shares().share(keyPrefix.prefix(), b, options));
        } catch (UnknownOutcome unfinished) {
            try {
                remove();
            } catch (ClientException alsoFailed) {
                unfinished.addSuppressed(alsoFailed);
            }
            throw unfinished;
        }
        Runtime.getRuntime().addShutdownHook(removeAtExit);
    }

    Keyspace a() {
        return a.keys().withPrefix(keyPrefix.prefix());
    }

    Keyspace b() {
        return b.keys().withPrefix(keyPrefix.prefix());
    }

    void cut() {
        List.of(a, b).forEach(site -> BlockingCalls.of(site.shares().cut(keyPrefix.prefix())));
    }

    void heal() {
        List.of(a, b).forEach(site -> BlockingCalls.of(site.shares().heal(keyPrefix.prefix())));
    }

    /** Waits until each site has all changes of the other. */
    void awaitExchange() {
        await(() -> areEqual(status(a), status(b)), "exchanged their changes");
    }

    /** Waits until each site has all changes of the other, and no conflict is open. */
    void awaitMerges() {
        await(
                () -> {
                    SharedPrefix atA = status(a);
                    return atA.conflicts() == 0 && areEqual(atA, status(b));
                },
                "merged their conflicts");
    }

    private static boolean areEqual(SharedPrefix atA, SharedPrefix atB) {
        return atA.peers().get(0).merged().includes(atB.progress())
                && atB.peers().get(0).merged().includes(atA.progress());
    }

    private SharedPrefix status(KvClient site) {
        return find(site).orElseThrow(() -> new NotConverged("somebody has unshared " + keyPrefix.prefix()));
    }

    private Optional<SharedPrefix> find(KvClient site) {
        return BlockingCalls.of(site.shares().status()).stream()
                .filter(shared -> shared.prefix().equals(keyPrefix.all()))
                .findFirst();
    }

    private static void await(BooleanSupplier done, String what) {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!done.getAsBoolean()) {
            if (System.nanoTime() - endNanos > 0) {
                throw new NotConverged("the sites have not " + what + " within " + TIMEOUT.toSeconds()
                        + " s: check that they can reach each other");
            }
            SimulatedUsers.sleep(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(removeAtExit);
        remove();
    }

    private void remove() {
        for (KvClient site : List.of(a, b)) {
            if (find(site).isPresent()) {
                BlockingCalls.of(site.shares().unshare(keyPrefix.prefix(), true));
            }
        }
        List.of(a, b).forEach(keyPrefix::removeAll);
    }
}
