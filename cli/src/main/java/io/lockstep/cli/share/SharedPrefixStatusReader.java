package io.lockstep.cli.share;

import com.google.protobuf.ByteString;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.GoStyleFormat;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Reads the shared prefixes of a site. */
public final class SharedPrefixStatusReader {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private SharedPrefixStatusReader() {}

    /**
     * Returns the prefixes for a display. Without a majority, they are what one member knows. An etcd and a site that
     * does not answer have none.
     */
    public static CompletableFuture<List<SharedPrefix>> forDisplay(KvClient client) {
        CompletableFuture<List<SharedPrefix>> stale =
                client.shares().staleStatus().exceptionally(failure -> List.of());
        return client.shares().status().exceptionallyCompose(failure -> stale);
    }

    static List<SharedPrefix> all(KvClient client) {
        return InterruptibleWait.await(client.shares().status());
    }

    static Optional<SharedPrefix> find(KvClient client, ByteString prefix) {
        return all(client).stream()
                .filter(share -> share.prefix().equals(prefix))
                .findFirst();
    }

    /** Returns the prefix, and fails if the site does not share exactly this one. */
    static SharedPrefix require(KvClient client, ByteString prefix) {
        return find(client, prefix)
                .orElseThrow(() -> new CommandFailed("this site does not share " + GoStyleFormat.quote(prefix)
                        + ": \"kv site status\" shows what it shares"));
    }

    /** Repeats the check until it passes or the time is over, and returns whether it has passed. */
    static boolean await(Duration timeout, BooleanSupplier check) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!check.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            try {
                Thread.sleep(PAUSE.toMillis());
            } catch (InterruptedException ended) {
                throw InterruptibleWait.interrupted();
            }
        }
        return true;
    }

    /** Whether any key with this prefix is shared, as far as the user may see. */
    static boolean overlaps(KvClient client, ByteString prefix) {
        return all(client).stream()
                .anyMatch(share -> share.prefix().startsWith(prefix) || prefix.startsWith(share.prefix()));
    }
}
