package io.lockstep.node.rpc.caller;

import io.grpc.Metadata;
import io.lockstep.api.Ack;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.time.GoDuration;
import io.lockstep.proto.timeline.DetachHeader;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The consistency options that a call has set in gRPC metadata or HTTP headers, for clients that can't set Lockstep's
 * request fields. Options in the request itself take precedence.
 *
 * @param maxStalenessMillis the staleness bound for reads; empty if there is none
 * @param minRevision the lowest revision that a read may see; 0 if not set
 * @param ack when a write is acknowledged; ACK_UNSET if not set
 * @param given whether the client set any option; the response then says how its read was served
 * @param acceptedDetaches the value of the {@link DetachHeader}
 */
public record ConsistencyHeaders(
        OptionalLong maxStalenessMillis, long minRevision, Ack ack, boolean given, String acceptedDetaches) {
    public static final ConsistencyHeaders NONE =
            new ConsistencyHeaders(OptionalLong.empty(), 0, Ack.ACK_UNSET, false, DetachHeader.ANY);

    private static final Metadata.Key<String> MAX_STALENESS = key("lockstep-max-staleness");
    private static final Metadata.Key<String> MIN_REVISION = key("lockstep-min-revision");
    private static final Metadata.Key<String> ACK = key("lockstep-ack");

    /** All request headers of Lockstep's own. */
    public static final List<String> HEADERS =
            List.of(MAX_STALENESS.name(), MIN_REVISION.name(), ACK.name(), "lockstep-request-id");

    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final Pattern REVISION = Pattern.compile("(?:([0-9a-fA-F]{1,16}):)?(\\d{1,19})");

    static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /**
     * Parses the options in the metadata.
     *
     * @throws KvException.Rejected DIAL_UNREADABLE, or OTHER_CLUSTER if the minimum revision belongs to an unrelated
     *     cluster
     */
    public static ConsistencyHeaders of(Metadata metadata, long clusterId, SiteRecord site) {
        String staleness = metadata.get(MAX_STALENESS);
        String revision = metadata.get(MIN_REVISION);
        String ack = metadata.get(ACK);
        String detaches = Objects.requireNonNullElse(metadata.get(DetachHeader.KEY), DetachHeader.ANY);
        boolean given = staleness != null || revision != null || ack != null;
        return !given && detaches.equals(DetachHeader.ANY)
                ? NONE
                : new ConsistencyHeaders(
                        millis(staleness), revision(revision, clusterId, site), ack(ack), given, detaches);
    }

    private static OptionalLong millis(@Nullable String text) {
        if (text == null) {
            return OptionalLong.empty();
        }
        // Unlike a setting, this header may be a plain number of milliseconds.
        return OptionalLong.of(GoDuration.parse(NUMBER.matcher(text).matches() ? text + "ms" : text)
                .orElseThrow(() -> unreadable(MAX_STALENESS, text, "is not a duration such as 500ms or 2s"))
                .toMillis());
    }

    private static long revision(@Nullable String text, long clusterId, SiteRecord site) {
        if (text == null) {
            return 0;
        }
        Matcher parts = REVISION.matcher(text);
        long revision = -1;
        if (parts.matches()) {
            try {
                revision = Long.parseLong(parts.group(2));
            } catch (NumberFormatException tooLarge) {
                // The revision stays negative, and is rejected below.
            }
        }
        if (revision < 0) {
            throw unreadable(
                    MIN_REVISION, text, "is not a revision such as 42, or a cluster id and a revision such as cafe:42");
        }
        String cluster = parts.group(1);
        if (cluster != null && !hasSameRevisions(Long.parseUnsignedLong(cluster, 16), clusterId, site)) {
            throw new KvException.Rejected(
                    KvError.OTHER_CLUSTER,
                    "it began in cluster " + cluster + ", and this is " + Long.toHexString(clusterId));
        }
        return revision;
    }

    /**
     * Whether a revision of the given cluster is valid here. A site and its standbys have the same revisions, so a
     * session may continue at any of them.
     */
    private static boolean hasSameRevisions(long cluster, long clusterId, SiteRecord site) {
        return cluster == clusterId
                || cluster == site.getSource().getClusterId()
                || site.getStandbysList().stream().anyMatch(standby -> standby.getClusterId() == cluster);
    }

    private static Ack ack(@Nullable String text) {
        return switch (text == null ? "" : text) {
            case "" -> Ack.ACK_UNSET;
            case "accepted" -> Ack.ACK_ACCEPTED;
            case "quorum" -> Ack.ACK_QUORUM;
            case "all" -> Ack.ACK_ALL;
            case "sites" -> Ack.ACK_SITES;
            default -> throw unreadable(ACK, String.valueOf(text), "is not one of accepted, quorum, all and sites");
        };
    }

    private static KvException.Rejected unreadable(Metadata.Key<String> key, String text, String why) {
        return new KvException.Rejected(KvError.DIAL_UNREADABLE, key.name() + " \"" + text + "\" " + why);
    }
}
