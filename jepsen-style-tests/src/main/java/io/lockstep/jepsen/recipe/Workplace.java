package io.lockstep.jepsen.recipe;

import io.lockstep.client.ClientException;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.harness.process.Pause;
import io.lockstep.jepsen.history.Outcome;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/**
 * What one user has to work with. One thread.
 *
 * @param keys of the client, below {@code prefix}
 * @param name of the user: no other one has it
 * @param goOn false: the user comes to an end
 */
public record Workplace(
        KvClient client, Keyspace keys, String prefix, String name, BooleanSupplier goOn, SplittableRandom random) {
    public static final Duration TTL = Duration.ofSeconds(3);
    /** How long a user waits for others. */
    public static final Duration PATIENCE = Duration.ofSeconds(4);

    private static final int RETRY_MILLIS = 200;
    private static final int MAX_END_ATTEMPTS = 300;

    /** Repeats a task until the user comes to an end. One that fails before it has anything to tell is started again. */
    public void repeat(Runnable task) {
        while (goOn.getAsBoolean()) {
            try {
                task.run();
            } catch (ClientException nothingHappened) {
                Pause.millis(RETRY_MILLIS);
            }
        }
    }

    public static Outcome outcomeOf(ClientException failure) {
        return failure instanceof UnknownOutcome ? Outcome.UNKNOWN : Outcome.FAIL;
    }

    public boolean oneIn(int many) {
        return random.nextInt(many) == 0;
    }

    public void pauseUpTo(int millis) {
        Pause.millis(random.nextInt(millis));
    }

    Lease openLease() {
        return keys.openLease(TTL);
    }

    /** Ends the lease without its owner's knowledge, as an operator can. Returns whether it has certainly ended. */
    boolean endBehindItsBack(Lease lease) {
        try {
            client.leases().revoke(lease.id()).join();
            return true;
        } catch (CompletionException mayHaveEnded) {
            return false;
        }
    }

    /** Ends the lease, and returns a time at which it had certainly ended; {@link Visit#NEVER}: nobody knows. */
    long end(Lease lease) {
        lease.close();
        for (int attempt = 0; attempt < MAX_END_ATTEMPTS; attempt++) {
            try {
                if (client.leases().timeToLive(lease.id(), false).join().getTTL() < 0) {
                    return System.nanoTime();
                }
                client.leases().revoke(lease.id()).join();
            } catch (CompletionException askAgain) {
                Pause.millis(RETRY_MILLIS);
            }
        }
        return Visit.NEVER;
    }
}
