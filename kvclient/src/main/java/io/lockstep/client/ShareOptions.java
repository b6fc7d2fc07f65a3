package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import com.google.protobuf.ByteString;
import io.lockstep.client.SharedPrefix.Rule;
import io.lockstep.client.internal.call.EndpointPolicy;
import io.lockstep.client.internal.share.ShareSetupRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings of {@link Shares#share}. Immutable: each method returns a changed copy. */
@CheckReturnValue
public final class ShareOptions {
    /**
     * Takes the rule, the retention and the names from a site that shares the prefix already. Otherwise the rule is
     * {@link Rule#KEEP}, the retention is seven days, and a site's name comes from its cluster id. Refuses if both
     * sites have keys, and waits a minute for the links.
     */
    public static final ShareOptions DEFAULT = new ShareOptions();

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,32}");

    /** What happens if both sites have keys below the prefix. */
    public enum ExistingKeys {
        /** The call is refused. */
        REFUSE,
        /** The keys are merged, and every difference is a conflict. Keys that only one site deleted come back. */
        MERGE,
        /** This site's keys are replaced with those of the other site. */
        COPY
    }

    private @Nullable Rule rule;
    private @Nullable Duration retention;
    private @Nullable String name;
    private @Nullable String theirName;
    private List<Endpoint> endpoints = List.of();
    private List<Endpoint> theirEndpoints = List.of();
    private ExistingKeys existingKeys = ExistingKeys.REFUSE;
    private Duration timeout = Duration.ofMinutes(1);
    private LongConsumer saver = revision -> {};

    private ShareOptions() {}

    /** Sets what happens to the losing versions of a conflict. All sites have the same rule. */
    public ShareOptions withRule(Rule rule) {
        return changed(copy -> copy.rule = rule);
    }

    /** Sets how long deletions are remembered, and how long {@link Rule#NEWEST} lists a losing version. */
    public ShareOptions withRetention(Duration retention) {
        if (retention.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("the retention is " + retention + "; it must be at least 1 ms");
        }
        return changed(copy -> copy.retention = KvClientBuilder.checkTimeout(retention));
    }

    /** Sets this site's name among its peers: 1 to 32 letters, digits, dots, dashes or underscores. */
    public ShareOptions withName(String name) {
        requireNonNull(name, "name");
        return changed(copy -> copy.name = checkName(name));
    }

    /** Sets the other site's name. */
    public ShareOptions withTheirName(String name) {
        requireNonNull(name, "name");
        return changed(copy -> copy.theirName = checkName(name));
    }

    /** Sets where peers reach this site. By default they use the client URLs that its members advertise. */
    public ShareOptions withEndpoints(List<Endpoint> endpoints) {
        requireNonNull(endpoints, "endpoints");
        return changed(copy -> copy.endpoints = List.copyOf(endpoints));
    }

    /** Sets where peers reach the other site. */
    public ShareOptions withTheirEndpoints(List<Endpoint> endpoints) {
        requireNonNull(endpoints, "endpoints");
        return changed(copy -> copy.theirEndpoints = List.copyOf(endpoints));
    }

    /** Sets what happens if both sites have keys below the prefix. */
    public ShareOptions withExistingKeys(ExistingKeys existingKeys) {
        return changed(copy -> copy.existingKeys = existingKeys);
    }

    /** Sets how long the call waits for the links to work. */
    public ShareOptions withTimeout(Duration timeout) {
        return changed(copy -> copy.timeout = KvClientBuilder.checkTimeout(timeout));
    }

    /**
     * Sets a callback that saves this site's keys before {@link ExistingKeys#COPY} replaces them. The saver gets the
     * revision at which to read them, and may block. It runs before anything changes, and can prevent the copy by
     * throwing. If the site was written to meanwhile, it runs once more. Without a saver, only the history has the old
     * keys, until a compaction.
     */
    public ShareOptions withSaver(LongConsumer saver) {
        return changed(copy -> copy.saver = saver);
    }

    LongConsumer saver() {
        return saver;
    }

    ShareSetupRequest setupRequest(ByteString prefix, EndpointPolicy policy) {
        return new ShareSetupRequest(
                prefix,
                rule == null ? null : rule.wire(),
                retention == null ? 0 : retention.toMillis(),
                existingKeys,
                new ShareSetupRequest.Side(name, policy.urls(endpoints)),
                new ShareSetupRequest.Side(theirName, policy.urls(theirEndpoints)),
                timeout);
    }

    private static String checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'" + name + "' can't be a site's name: use 1 to 32 letters, digits, dots, dashes or underscores");
        }
        return name;
    }

    private ShareOptions changed(Consumer<ShareOptions> change) {
        ShareOptions copy = new ShareOptions();
        copy.rule = rule;
        copy.retention = retention;
        copy.name = name;
        copy.theirName = theirName;
        copy.endpoints = endpoints;
        copy.theirEndpoints = theirEndpoints;
        copy.existingKeys = existingKeys;
        copy.timeout = timeout;
        copy.saver = saver;
        change.accept(copy);
        return copy;
    }
}
