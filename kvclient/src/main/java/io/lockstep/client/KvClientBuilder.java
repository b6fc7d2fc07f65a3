package io.lockstep.client;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.lockstep.client.internal.call.Call;
import io.lockstep.client.internal.call.Callbacks;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Channels;
import io.lockstep.client.internal.call.Connector;
import io.lockstep.client.internal.call.Durations;
import io.lockstep.client.internal.call.EventLoop;
import io.lockstep.client.internal.call.LogIn;
import io.lockstep.client.internal.call.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Settings of a client; each has a default but the endpoints. Nothing is connected before the first call. */
public final class KvClientBuilder {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DEFAULT_LEASE_TTL = Duration.ofSeconds(10);
    private static final Duration DEFAULT_KEEP_ALIVE = Duration.ofSeconds(10);
    /** etcd's servers drop a connection that pings faster. */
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
    private @Nullable ClientTls tls;
    private @Nullable LogIn logIn;
    private @Nullable Executor callbackExecutor;

    KvClientBuilder() {}

    /**
     * Where the members' client ports are: {@code host:port}, {@code http://...} or {@code https://...}. Writes and
     * linearizable reads use the first until it fails, then the next; reads that a member may answer by itself (stale,
     * with a bound, of a revision or a session) go to the nearest, which the client finds out.
     */
    public KvClientBuilder endpoints(String... endpoints) {
        return endpoints(Arrays.stream(endpoints).map(Endpoint::parse).toList());
    }

    /** The same; one that is named twice counts once. */
    public KvClientBuilder endpoints(List<Endpoint> endpoints) {
        this.endpoints = List.copyOf(new LinkedHashSet<>(endpoints));
        return this;
    }

    /**
     * Channels of the caller's own instead of endpoints, one per member, such as in-process ones. Closing the client
     * ends its calls but not the channels. They must pass on the call options that they get, with the stream tracers,
     * as all of grpc's do: these tell the client whether a failed write was ever sent.
     */
    public KvClientBuilder channels(List<? extends Channel> channels) {
        this.channels = List.copyOf(channels);
        return this;
    }

    /**
     * Interceptors of every call on every channel, the last one outermost; for metrics, traces, credentials. They must
     * pass on the call options that they get.
     */
    public KvClientBuilder interceptors(ClientInterceptor... interceptors) {
        this.interceptors = List.of(interceptors);
        return this;
    }

    /** Is notified of each call that has ended; for metrics without grpc. */
    public KvClientBuilder listener(CallListener listener) {
        this.listener = listener;
        return this;
    }

    /** How much may be in flight at once. Default: {@link CallLimits#DEFAULT}. */
    public KvClientBuilder limits(CallLimits limits) {
        this.limits = limits;
        return this;
    }

    /** How long a call takes at most, all its attempts together. */
    public KvClientBuilder timeout(Duration timeout) {
        this.timeout = checkTimeout(timeout);
        return this;
    }

    /**
     * Sets the TTL of the lease that the client manages for its mutexes, leader latches and queue workers. If this process dies, others
     * wait that long for what it held. The default is 10 s.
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

    /** How often a connection with calls in flight is tested, and how long the test may take; zero: never. */
    public KvClientBuilder keepAlive(Duration keepAlive) {
        if (!keepAlive.isZero() && keepAlive.compareTo(MIN_KEEP_ALIVE) < 0) {
            throw new IllegalArgumentException(
                    "keepAlive is " + keepAlive + "; servers allow " + MIN_KEEP_ALIVE + " or more, or zero for never");
        }
        this.keepAlive = Durations.bounded(keepAlive);
        return this;
    }

    /** How often and how fast a call is tried again. Default: {@link RetryPolicy#DEFAULT}. */
    public KvClientBuilder retries(RetryPolicy retries) {
        this.retries = retries;
        return this;
    }

    /** For endpoints with {@code https}; without it the JVM's trust store is used for them. */
    public KvClientBuilder tls(ClientTls tls) {
        this.tls = tls;
        return this;
    }

    /** False: NIO even where epoll is there, which starts faster. */
    public KvClientBuilder nativeTransport(boolean nativeTransport) {
        this.nativeTransport = nativeTransport;
        return this;
    }

    /** Threads of the event loop; one serves some hundred thousand calls a second. */
    public KvClientBuilder ioThreads(int ioThreads) {
        if (ioThreads < 1) {
            throw new IllegalArgumentException("ioThreads is " + ioThreads + "; it must be at least 1");
        }
        this.ioThreads = ioThreads;
        return this;
    }

    /** Completes the futures; {@code Runnable::run} does so on the event loop, where nothing may block. */
    public KvClientBuilder callbackExecutor(Executor executor) {
        this.callbackExecutor = executor;
        return this;
    }

    /**
     * @throws IllegalArgumentException with one line if there is no endpoint or a TLS file cannot be used
     */
    public KvClient build() {
        if (endpoints.isEmpty() == channels.isEmpty()) {
            throw new IllegalArgumentException(
                    channels.isEmpty()
                            ? "a client needs at least one endpoint, such as localhost:2379"
                            : "a client has either endpoints or channels of its own: both are given");
        }
        Callbacks callbacks = new Callbacks(callbackExecutor);
        EventLoop eventLoop = EventLoop.start(ioThreads, nativeTransport);
        try {
            Connector connector = new Connector(eventLoop, callbacks.blocking(), keepAlive, tls);
            List<Slot> slots = slots(connector);
            Channels all = new Channels(slots, connector, eventLoop, limits, logIn);
            Caller caller = new Caller(new Call.Setting(all, retries, listener), callbacks, timeout);
            return new KvClient(
                    Parts.of(caller, leaseTtl),
                    slots.stream().map(Slot::endpoint).toList());
        } catch (IllegalArgumentException badTls) {
            eventLoop.close();
            callbacks.close();
            throw badTls;
        }
    }

    /**
     * The user of all calls. The client logs in by itself, and again when its token is no longer valid. Has no effect
     * where auth is off.
     */
    public KvClientBuilder credentials(String user, String password) {
        if (user.isEmpty()) {
            throw new IllegalArgumentException("the user's name is empty");
        }
        this.logIn = new LogIn(user, password);
        return this;
    }

    private List<Slot> slots(Connector connector) {
        List<ClientInterceptor> all = new ArrayList<>(interceptors);
        if (logIn != null) {
            all.add(logIn);
        }
        if (channels.isEmpty()) {
            return endpoints.stream()
                    .map(endpoint -> new Slot(endpoint, connector, all))
                    .toList();
        }
        return IntStream.range(0, channels.size())
                .mapToObj(at -> new Slot(new Endpoint("channel", at + 1, false), channels.get(at), all))
                .toList();
    }

    static Duration checkTimeout(Duration timeout) {
        if (timeout.isZero() || timeout.isNegative()) {
            throw new IllegalArgumentException("the time-out is " + timeout + "; it must be above 0");
        }
        return Durations.bounded(timeout);
    }
}
