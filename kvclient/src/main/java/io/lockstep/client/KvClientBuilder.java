package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.lockstep.client.internal.call.CallbackExecutors;
import io.lockstep.client.internal.call.DurationClamp;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.EndpointChannel;
import io.lockstep.client.internal.call.EndpointPolicy;
import io.lockstep.client.internal.call.EventLoop;
import io.lockstep.client.internal.call.GrpcChannelFactory;
import io.lockstep.client.internal.call.NumberedWriteRouter;
import io.lockstep.client.internal.call.RetryingCall;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.TokenAuthenticator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings of a client. Only the endpoints are required. The client does not connect before its first call. */
public final class KvClientBuilder {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DEFAULT_LEASE_TTL = Duration.ofSeconds(10);
    private static final Duration DEFAULT_KEEP_ALIVE = Duration.ofSeconds(10);
    /** etcd's servers drop a connection that pings more often than this. */
    private static final Duration MIN_KEEP_ALIVE = Duration.ofSeconds(5);

    private List<Endpoint> endpoints = List.of();
    private Duration timeout = DEFAULT_TIMEOUT;
    private Duration keepAlive = DEFAULT_KEEP_ALIVE;
    private Duration leaseTtl = DEFAULT_LEASE_TTL;
    private RetryPolicy retries = RetryPolicy.DEFAULT;
    private boolean nativeTransport = true;
    private int ioThreads = 1;
    private CallLimits limits = CallLimits.DEFAULT;
    private List<Channel> channels = List.of();
    private List<ClientInterceptor> interceptors = List.of();
    private @Nullable CallListener listener;
    private @Nullable Boolean numberedWrites;
    private @Nullable ClientTls tls;
    private @Nullable TokenAuthenticator authenticator;
    private @Nullable Executor callbackExecutor;

    KvClientBuilder() {}

    /**
     * Sets the members' client addresses: {@code host:port}, {@code http://...} or {@code https://...}. One string may
     * hold several, separated by commas. Duplicates are ignored. {@code host:port} means TLS if {@link #tls} is set.
     *
     * <p>Writes and linearizable reads use the first endpoint until it fails, then the next. A client that writes often
     * sends its writes to the leader instead, if that is among the endpoints. Reads that a member may answer by itself
     * (stale, bounded, at least a revision, or in a session) go to the nearest endpoint.
     */
    public KvClientBuilder endpoints(String... endpoints) {
        requireNonNull(endpoints, "endpoints");
        return endpoints(Arrays.asList(endpoints));
    }

    /** Like {@link #endpoints(String...)}, for a collection of strings, URIs or {@link Endpoint}s. */
    public KvClientBuilder endpoints(Collection<?> endpoints) {
        // With Collection<String>, a call such as endpoints(List.of()) would be ambiguous.
        List<Endpoint> all = endpoints.stream()
                .map(each -> requireNonNull(each, "an endpoint is null; if it comes from a variable, set that"))
                .flatMap(each -> each instanceof Endpoint parsed
                        ? Stream.of(parsed)
                        : Endpoint.parseAll(each.toString()).stream())
                .toList();
        return endpoints(all);
    }

    /** Like {@link #endpoints(String...)}, for endpoints that are parsed already. */
    public KvClientBuilder endpoints(List<Endpoint> endpoints) {
        requireNonNull(endpoints, "endpoints");
        this.endpoints = List.copyOf(endpoints);
        return this;
    }

    /**
     * Uses your own channels instead of endpoints, one for each member, such as in-process ones. Closing the client
     * ends its calls, but does not close the channels. The channels must honour the stream tracers in the call options,
     * as gRPC's own channels do: the tracers tell the client whether a failed write was ever sent.
     */
    public KvClientBuilder channels(List<? extends Channel> channels) {
        requireNonNull(channels, "channels");
        this.channels = List.copyOf(channels);
        return this;
    }

    /**
     * Sets interceptors for all calls, including the client's own probes. The last one is the outermost. They must pass
     * on their call options, and must not block. With interceptors, {@link #numberedWrites} is off by default.
     */
    public KvClientBuilder interceptors(ClientInterceptor... interceptors) {
        requireNonNull(interceptors, "interceptors");
        this.interceptors = List.of(interceptors);
        return this;
    }

    /**
     * Sets whether writes are numbered and sent in batches, where the cluster supports that. The cluster deduplicates
     * numbered writes, so the client retries them if a member dies, and they take effect exactly once and in order. The
     * default is true, unless there are {@link #interceptors}: those would see {@code lockstep.write.v1.Writes/Batch}
     * instead of the puts that they may rely on.
     */
    public KvClientBuilder numberedWrites(boolean numberedWrites) {
        this.numberedWrites = numberedWrites;
        return this;
    }

    /** Sets a listener that is notified when a call ends, for metrics and traces. */
    public KvClientBuilder listener(CallListener listener) {
        this.listener = listener;
        return this;
    }

    /** Limits the calls and bytes in flight. The default is {@link CallLimits#DEFAULT}. */
    public KvClientBuilder limits(CallLimits limits) {
        requireNonNull(limits, "limits");
        this.limits = limits;
        return this;
    }

    /** Sets how long a call may take, with all its attempts. The default is 5 s. */
    public KvClientBuilder timeout(Duration timeout) {
        this.timeout = checkTimeout(timeout);
        return this;
    }

    /**
     * Sets the TTL of the lease that the client manages for its mutexes, leader latches and queue workers. If this
     * process dies, others wait that long for its locks and items. The default is 10 s.
     *
     * @param leaseTtl in whole seconds, at least 1 s; the cluster raises it to its own minimum
     */
    public KvClientBuilder leaseTtl(Duration leaseTtl) {
        if (leaseTtl.toSeconds() < 1) {
            throw new IllegalArgumentException("leaseTtl is " + leaseTtl + "; it must be at least 1 s");
        }
        this.leaseTtl = leaseTtl;
        return this;
    }

    /**
     * Sets how often a connection with calls in flight is pinged, and how long the response may take. The default is 10
     * s. In any case, watches leave a silent member after about 4 s, and reads and numbered writes after about 0.4 s.
     * Zero turns all these checks off.
     */
    public KvClientBuilder keepAlive(Duration keepAlive) {
        if (!keepAlive.isZero() && keepAlive.compareTo(MIN_KEEP_ALIVE) < 0) {
            throw new IllegalArgumentException("keepAlive is " + keepAlive + "; it must be at least " + MIN_KEEP_ALIVE
                    + ", or zero to send no pings");
        }
        this.keepAlive = DurationClamp.bounded(keepAlive);
        return this;
    }

    /** Sets how often and how soon a call is retried. The default is {@link RetryPolicy#DEFAULT}. */
    public KvClientBuilder retries(RetryPolicy retries) {
        requireNonNull(retries, "retries");
        this.retries = retries;
        return this;
    }

    /**
     * Turns TLS on for all endpoints except {@code http://} and {@code unix://} ones, and sets the certificates. New
     * connections use the files as they are at that time, so a renewed certificate needs no restart. Without this setting,
     * only {@code https://} and {@code unixs://} endpoints use TLS, with the JVM's trust store and no client certificate.
     *
     * <p>A client with TLS refuses to call a member in plain text, unless that member is one of its endpoints, or all
     * its endpoints begin with {@code http://}.
     */
    public KvClientBuilder tls(ClientTls tls) {
        this.tls = tls;
        return this;
    }

    /**
     * Sets whether epoll is used where it is available, which is the default. Without it the client uses NIO, and
     * starts faster.
     */
    public KvClientBuilder nativeTransport(boolean nativeTransport) {
        this.nativeTransport = nativeTransport;
        return this;
    }

    /** Sets the number of event loop threads. The default is one, which is enough for most applications. */
    public KvClientBuilder ioThreads(int ioThreads) {
        if (ioThreads < 1) {
            throw new IllegalArgumentException("ioThreads is " + ioThreads + "; it must be at least 1");
        }
        this.ioThreads = ioThreads;
        return this;
    }

    /**
     * Sets the executor that completes futures. The default is a pool of four client threads, which also runs any task
     * that your executor rejects. {@code Runnable::run} completes futures on the event loop, where nothing may block.
     */
    public KvClientBuilder callbackExecutor(Executor executor) {
        this.callbackExecutor = executor;
        return this;
    }

    /**
     * Creates the client, without connecting.
     *
     * @throws IllegalArgumentException if there is no endpoint, or if a TLS file can't be used
     */
    public KvClient build() {
        if (endpoints.isEmpty() == channels.isEmpty()) {
            throw new IllegalArgumentException(
                    channels.isEmpty()
                            ? "a client needs at least one endpoint, such as localhost:2379"
                            : "both endpoints and channels are set: give only one of them");
        }
        EndpointPolicy policy = EndpointPolicy.of(tls != null, endpoints);
        CallbackExecutors callbacks = new CallbackExecutors(callbackExecutor);
        EventLoop eventLoop = EventLoop.start(ioThreads, nativeTransport);
        try {
            GrpcChannelFactory channelFactory = new GrpcChannelFactory(eventLoop, callbacks.blocking(), keepAlive, tls);
            // The next client of this builder may have other endpoints, so each client logs in by itself.
            TokenAuthenticator own = authenticator == null ? null : authenticator.withoutToken();
            List<EndpointChannel> endpointChannels = endpointChannels(policy.given(), channelFactory, own);
            EndpointBalancer all =
                    new EndpointBalancer(endpointChannels, policy, channelFactory, eventLoop, limits, own);
            NumberedWriteRouter writers =
                    new NumberedWriteRouter(all, numberedWrites == null ? interceptors.isEmpty() : numberedWrites);
            RpcCaller caller =
                    new RpcCaller(new RetryingCall.ClientContext(all, retries, listener, writers), callbacks, timeout);
            return new KvClient(
                    ClientComponents.of(caller, leaseTtl),
                    endpointChannels.stream().map(EndpointChannel::endpoint).toList(),
                    sameIdentity()::sameIdentity);
        } catch (IllegalArgumentException badTls) {
            eventLoop.close();
            callbacks.close();
            throw badTls;
        }
    }

    /**
     * Sets the user of all calls. The client logs in by itself, and again when its token is no longer valid. Has no
     * effect where auth is off.
     */
    public KvClientBuilder credentials(String user, String password) {
        requireNonNull(password, "password");
        if (user.isEmpty()) {
            throw new IllegalArgumentException("the user's name is empty");
        }
        this.authenticator = new TokenAuthenticator(user, password);
        return this;
    }

    /** Returns a new builder with the certificates, the user and the transport of this builder. */
    private KvClientBuilder sameIdentity() {
        KvClientBuilder copy = new KvClientBuilder();
        copy.tls = tls;
        copy.authenticator = authenticator == null ? null : authenticator.withoutToken();
        copy.interceptors = interceptors;
        copy.nativeTransport = nativeTransport;
        return copy;
    }

    private List<EndpointChannel> endpointChannels(
            List<Endpoint> members, GrpcChannelFactory channelFactory, @Nullable TokenAuthenticator own) {
        List<ClientInterceptor> all = new ArrayList<>(interceptors);
        if (own != null) {
            all.add(own);
        }
        if (channels.isEmpty()) {
            return members.stream()
                    .map(endpoint -> new EndpointChannel(endpoint, channelFactory, all))
                    .toList();
        }
        return IntStream.range(0, channels.size())
                .mapToObj(at -> new EndpointChannel(new Endpoint("channel", at + 1, false), channels.get(at), all))
                .toList();
    }

    static Duration checkTimeout(Duration timeout) {
        if (timeout.isZero() || timeout.isNegative()) {
            throw new IllegalArgumentException("the timeout is " + timeout + "; it must be above 0");
        }
        return DurationClamp.bounded(timeout);
    }
}
