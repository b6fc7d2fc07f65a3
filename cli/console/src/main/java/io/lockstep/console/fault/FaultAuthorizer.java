package io.lockstep.console.fault;

import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.console.fault.FaultInjector.Action;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the console's user may cause faults at a site. Faults work through files and signals, which the
 * cluster's permissions don't cover. So the console asks the site for its list of users, which only root may read once
 * authentication is enabled.
 *
 * <p>That call needs a majority, which a fault may have taken away. The last verdict therefore stands while the site
 * does not respond. Without any verdict, the user may only heal the site.
 */
public final class FaultAuthorizer {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(3);

    private final Function<String, KvClient> clientOfSite;

    /** By the id of each site of {@code kv up}. The page's calls read this map, and the clients' threads write it. */
    private final Map<String, Boolean> isRoot = new ConcurrentHashMap<>();

    /** When each site was last asked. The page's calls share this map. */
    private final Map<String, Long> askedNanos = new ConcurrentHashMap<>();

    /** @param clientOfSite returns a client for a site's id, or throws {@link CommandFailed} */
    public FaultAuthorizer(Function<String, KvClient> clientOfSite) {
        this.clientOfSite = clientOfSite;
    }

    /** Whether the last verdict allows the action. Never blocks. */
    boolean allows(String site, Action action) {
        return isRoot.getOrDefault(site, action == Action.HEAL);
    }

    /** Asks the site in the background if that is due. A denial is not retried, since each one is in the security log. */
    void refresh(String site) {
        Long last = askedNanos.get(site);
        if (isRoot.getOrDefault(site, true)
                && (last == null || System.nanoTime() - last >= REFRESH_INTERVAL.toNanos())) {
            var _ = ask(site);
        }
    }

    /** Asks the site now, and throws {@link CommandFailed} unless the user may take the action. */
    void require(String site, Action action) {
        InterruptibleWait.await(ask(site));
        if (!allows(site, action)) {
            throw new CommandFailed(
                    isRoot.containsKey(site)
                            ? "faults need the role root: start the console with --user root"
                            : "the site does not respond, so the console can't check that its user has the role root:"
                                    + " heal the site first");
        }
    }

    private CompletableFuture<?> ask(String site) {
        askedNanos.put(site, System.nanoTime());
        try {
            return clientOfSite
                    .apply(site)
                    .withTimeout(TIMEOUT)
                    .auth()
                    .userList()
                    .whenComplete((users, failure) -> recordVerdict(site, failure))
                    .exceptionally(failure -> null);
        } catch (CommandFailed noAddress) {
            return CompletableFuture.completedFuture(null);
        }
    }

    private void recordVerdict(String site, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (failure == null || (cause instanceof ClientException refusal && ErrorExplainer.isAuthFailure(refusal))) {
            isRoot.put(site, failure == null);
        }
    }
}
