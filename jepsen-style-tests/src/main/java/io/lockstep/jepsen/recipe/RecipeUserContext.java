package io.lockstep.jepsen.recipe;

import io.lockstep.client.ClientException;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.history.Outcome;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/**
 * The client and the settings of one user of recipes. Only that user's thread uses it.
 *
 * @param keys the client's keys under {@code prefix}
 * @param name the user's unique name
 * @param keepGoing returns false when the user should stop
 */
public record RecipeUserContext(
        KvClient client,
        Keyspace keys,
        String prefix,
        String name,
        BooleanSupplier keepGoing,
        SplittableRandom random) {
    public static final Duration TTL = Duration.ofSeconds(3);
    /** How long a user waits for others. */
    public static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final int RETRY_MILLIS = 200;
    private static final int MAX_END_ATTEMPTS = 300;

    /**
     * Repeats a task until the user is asked to stop. A task that fails with a client error is simply started again.
     */
    public void repeat(Runnable task) {
        while (keepGoing.getAsBoolean()) {
            try {
                task.run();
            } catch (ClientException nothingHappened) {
                Wait.millis(RETRY_MILLIS);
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
        Wait.millis(random.nextInt(millis));
    }

    Lease openLease() {
        return keys.openLease(TTL);
    }

    /** Revokes a lease without its owner's knowledge, as an operator could. Returns whether it has certainly ended. */
    boolean revokeSecretly(Lease lease) {
        try {
            client.leases().revoke(lease.id()).join();
            return true;
        } catch (CompletionException mayHaveEnded) {
            return false;
        }
    }

    /**
     * Ends a lease. Returns a time at which it had certainly ended, or {@link BarrierVisit#NEVER} if that cannot be confirmed.
     */
    long end(Lease lease) {
        lease.close();
        for (int attempt = 0; attempt < MAX_END_ATTEMPTS; attempt++) {
            try {
                if (client.leases().timeToLive(lease.id(), false).join().getTTL() < 0) {
                    return System.nanoTime();
                }
                client.leases().revoke(lease.id()).join();
            } catch (CompletionException askAgain) {
                Wait.millis(RETRY_MILLIS);
            }
        }
        return BarrierVisit.NEVER;
    }
}
