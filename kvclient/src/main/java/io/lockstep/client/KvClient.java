package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.keys.DirectKeyspaceBackend;
import io.lockstep.client.internal.stream.ConnectionMonitor;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A client of a cluster. Create one, share it between threads, and close it at the end: it has a connection to each
 * endpoint in use. Applications use its {@link #keys}. The other parts are for operators and tools.
 *
 * <pre>{@code
 * try (KvClient client = KvClient.builder().endpoints("localhost:2379").build()) {
 *     Keyspace keys = client.keys();
 *     keys.put("greeting", "hello");
 *     Optional<String> greeting = keys.get("greeting");
 * }
 * }</pre>
 */
public final class KvClient implements AutoCloseable {
    private final ClientComponents parts;
    private final List<Endpoint> endpoints;
    private final ConnectionMonitor connection;
    private final Supplier<KvClientBuilder> siblings;

    KvClient(ClientComponents parts, List<Endpoint> endpoints, Supplier<KvClientBuilder> siblings) {
        this(parts, endpoints, new ConnectionMonitor(parts.caller()), siblings);
    }

    private KvClient(
            ClientComponents parts,
            List<Endpoint> endpoints,
            ConnectionMonitor connection,
            Supplier<KvClientBuilder> siblings) {
        this.siblings = siblings;
        this.connection = connection;
        this.parts = parts;
        this.endpoints = endpoints;
    }

    /** Returns a builder for a new client. */
    public static KvClientBuilder builder() {
        return new KvClientBuilder();
    }

    /** Returns all keys of the cluster, with watches, locks and queues. */
    public Keyspace keys() {
        return new Keyspace(parts, new DirectKeyspaceBackend(caller()));
    }

    /** Starts a session. Its reads see its writes and never go back in time, on any member. */
    public Session session() {
        return new Session(parts);
    }

    /**
     * Continues the session that the token came from, which may be in another process. Reads see at least what that
     * session had seen.
     */
    public Session session(Session.Token token) {
        requireNonNull(token, "token");
        Session session = session();
        session.follow(token);
        return session;
    }

    /** Returns the calls on keys with etcd's own messages. */
    public RawCalls raw() {
        return new RawCalls(caller());
    }

    /** Returns the calls that manage leases by their ids. */
    public Leases leases() {
        return new Leases(caller());
    }

    /** Returns the calls of etcd's election service, with its own messages. */
    public Elections elections() {
        return new Elections(caller());
    }

    /** Returns the calls for users, roles and permissions. */
    public Auth auth() {
        return new Auth(caller());
    }

    /** Returns the calls for status, compaction, alarms, leadership and backups. */
    public Maintenance maintenance() {
        return new Maintenance(caller());
    }

    /** Returns the calls that list and change the members. */
    public Cluster cluster() {
        return new Cluster(caller());
    }

    /** Returns the calls that decide which of several clusters leads, and which follow it. */
    public Sites sites() {
        return new Sites(caller());
    }

    /** Returns the calls that share prefixes with other sites, so that all of them write these keys. */
    public Shares shares() {
        return new Shares(this);
    }

    /**
     * Returns the endpoints of this client, in the order given. Your own channels are named {@code channel:1},
     * {@code channel:2} and so on, and these names work like other endpoints.
     */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /**
     * Adds a listener for the state of the connection. It gets the current state as soon as that is known, and then
     * each change, on a thread that it may block. An outage is reported only after 3 to 7 s, so an election or the loss
     * of one member goes unreported. Closing the client is not reported either.
     *
     * <p>While there are listeners, the client sends one small read a second, so it also notices an outage while you
     * make no calls.
     */
    public Registration onConnectionChange(Consumer<ConnectionState> listener) {
        return connection.add(listener);
    }

    /**
     * Returns the state of the connection. While there is a {@linkplain #onConnectionChange listener}, the state is
     * known at once. Otherwise this blocks to ask the cluster, for up to 6 s if the cluster is down.
     */
    public ConnectionState connectionState() {
        return BlockingCallAdapter.await(connection::state);
    }

    /** Returns a view of this client with another timeout for each call. Closing either closes both. */
    @CheckReturnValue
    public KvClient withTimeout(Duration timeout) {
        return new KvClient(parts.withTimeout(KvClientBuilder.checkTimeout(timeout)), endpoints, connection, siblings);
    }

    /**
     * Revokes the leases that this client keeps alive, which releases their locks, and closes the connections and the
     * client's threads. Calls in flight fail. Blocks for a few seconds at most, and may be called from a listener. If
     * the cluster is down, the leases end after their TTL.
     */
    @Override
    public void close() {
        parts.close();
    }

    /** Opens a client of another site, with the certificates, the user and the timeout of this client. */
    KvClient sibling(List<Endpoint> site) {
        return siblings.get().endpoints(site).timeout(caller().timeout()).build();
    }

    RpcCaller caller() {
        return parts.caller();
    }
}
