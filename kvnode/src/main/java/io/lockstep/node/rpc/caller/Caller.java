package io.lockstep.node.rpc.caller;

import io.grpc.Metadata;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.proto.range.PageHeader;
import io.lockstep.proto.site.SiteRecord;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Who makes a call, and what its metadata says.
 *
 * @param address null if the call comes from this process
 * @param credentials not verified yet
 * @param requestId the value of {@code lockstep-request-id}
 * @param isPage whether the call has the {@link PageHeader}
 * @param needsLeader whether the call must fail while this member has no leader
 * @param apiVersion the version of etcd's Go client; null for all other clients
 */
public record Caller(
        @Nullable SocketAddress address,
        Credentials credentials,
        ConsistencyHeaders consistency,
        @Nullable String requestId,
        boolean isPage,
        boolean needsLeader,
        @Nullable String apiVersion,
        boolean usesGrpcJava) {
    /** The node itself. */
    public static final Caller LOCAL = at(null, Credentials.NONE);

    private static final Metadata.Key<String> HAS_LEADER = ConsistencyHeaders.key("hasleader");
    private static final Metadata.Key<String> USER_AGENT = ConsistencyHeaders.key("user-agent");
    private static final Metadata.Key<String> API_VERSION = ConsistencyHeaders.key("client-api-version");
    private static final Metadata.Key<String> REQUEST_ID = ConsistencyHeaders.key("lockstep-request-id");

    /** Returns a caller without options. */
    public static Caller at(@Nullable SocketAddress address, Credentials credentials) {
        return new Caller(address, credentials, ConsistencyHeaders.NONE, null, false, false, null, false);
    }

    /** Returns this caller with the token and the options of the metadata. It fails like {@link ConsistencyHeaders#of}. */
    public Caller with(Metadata metadata, long clusterId, SiteRecord site) {
        return new Caller(
                address,
                credentials.withTokenOf(metadata),
                ConsistencyHeaders.of(metadata, clusterId, site),
                metadata.get(REQUEST_ID),
                PageHeader.isIn(metadata),
                "true".equals(firstOf(metadata, HAS_LEADER)),
                firstOf(metadata, API_VERSION),
                String.valueOf(metadata.get(USER_AGENT)).contains("grpc-java"));
    }

    private static @Nullable String firstOf(Metadata metadata, Metadata.Key<String> key) {
        Iterable<String> values = metadata.getAll(key);
        return values == null ? null : values.iterator().next();
    }

    public boolean isEtcdsGoClient() {
        return apiVersion != null;
    }

    /** Names a caller that has not logged in, by its certificate or else by its address. */
    public String name() {
        String name = credentials.commonName();
        return name == null ? "client " + ClientId.hostOf(address) : "certificate " + name;
    }
}
