package io.lockstep.node.site.source;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.range.PageHeader;
import io.lockstep.proto.site.SiteRevisionRequest;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Calls another site through etcd's API and the {@code Sites} service. Any thread may call, and no call blocks. Responses
 * arrive on the client event loops, so callbacks must not block either.
 *
 * <p>All calls go to one member of that site. If it does not answer, or knows no leader, the failed call and all later
 * ones go to the next member.
 */
public final class SourceClient implements AutoCloseable {
    /** The timeout of a small call that replication waits for. */
    public static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_OPEN_CALLS = 1_000;
    private static final CallOptions.Key<Boolean> IS_PAGE = CallOptions.Key.createWithDefault("page", false);
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** The smallest possible key. As a range end, it means that the range has no upper bound. */
    public static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

    /** The status codes after which it is worth trying another member. */
    private static final Set<Status.Code> NO_RESPONSE =
            EnumSet.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.INTERNAL);

    private final List<SourceEndpoint> endpoints;
    private final SourceLogIn logIn;
    private final CallOptions options;
    private final EventLoops loops;
    private final AtomicInteger openCalls = new AtomicInteger();

    /** The index of the endpoint that calls go to. Shared by callers and event loops. */
    private final AtomicInteger current = new AtomicInteger();

    /** Written by event loops, read by any thread. */
    private volatile @Nullable Heard heard;

    /** @param nanos when the response arrived, by {@link System#nanoTime} */
    public record Heard(SourceHeadRevision head, long nanos) {}

    /** @param isDownload whether the call outlasts its deadline while its response is arriving */
    private record Call<Q, A>(
            MethodDescriptor<Q, A> method, Q request, long deadlineNanos, boolean isDownload, CallOptions options) {}

    /**
     * @param endpoints the other site's addresses: {@code http://host:port}, {@code https://host:port} or
     *     {@code host:port}, which means TLS if this node has TLS settings for other sites
     * @param received counts the bytes received from the other site
     * @throws IllegalArgumentException if there is no endpoint, or one is invalid; the message names it
     */
    public SourceClient(List<String> endpoints, SiteAccess access, EventLoops loops, LongAdder received) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("the other site has no endpoints");
        }
        this.endpoints = policy(access, endpoints).dialed().stream()
                .map(text -> new SourceEndpoint(address(text), access, loops))
                .toList();
        this.loops = loops;
        this.logIn = new SourceLogIn(access);
        this.options = CallOptions.DEFAULT.withStreamTracerFactory(new ReceivedBytesCounter(received));
    }

    /** @param given the endpoints that an operator gave for the other site */
    public static TlsPolicy policy(SiteAccess access, List<String> given) {
        return new TlsPolicy(
                access.authorities().isPresent() || access.certificate().isPresent(), given);
    }

    /** Returns the endpoints that another site can call, without Unix sockets and invalid ones. */
    public static List<String> callable(List<String> endpoints) {
        return endpoints.stream()
                .filter(endpoint -> HostPort.tryParse(withScheme(endpoint)).isPresent())
                .toList();
    }

    private static String withScheme(String endpoint) {
        return TlsPolicy.hasScheme(endpoint) ? endpoint : "http://" + endpoint;
    }

    /** @throws IllegalArgumentException if the endpoint is invalid; the message quotes it and lists the valid forms */
    public static HostPort address(String endpoint) {
        try {
            return HostPort.parse("endpoints", withScheme(endpoint));
        } catch (ConfigException e) {
            throw new IllegalArgumentException(
                    "endpoint \"" + endpoint + "\" must have the form http://host:port, https://host:port or host:port",
                    e);
        }
    }

    /**
     * Fetches the other site's status, including its role and epoch.
     *
     * @return fails with {@code UNIMPLEMENTED} if the site is a plain etcd
     */
    public CompletableFuture<SiteStatusResponse> status(SiteStatusRequest request, Duration timeout) {
        SourceEndpoint asked = endpoint();
        return call(SitesGrpc.getStatusMethod(), request, timeout).whenComplete((response, failure) -> {
            if (failure != null && codeOf(failure) == Status.Code.UNIMPLEMENTED) {
                asked.withoutSites = true;
            }
        });
    }

    /** Whether the current member is known to lack the {@code Sites} service, and so counts as a plain etcd. */
    boolean isEtcd() {
        return endpoint().withoutSites;
    }

    /** Fetches the other site's newest revision, which includes every write acknowledged there before this call. */
    public CompletableFuture<SourceHeadRevision> head(Duration timeout) {
        return ask(timeout).thenApply(head -> {
            heard = new Heard(head, System.nanoTime());
            return head;
        });
    }

    private CompletableFuture<SourceHeadRevision> ask(Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        if (endpoint().withoutSites) {
            return newestOfEtcd(timeout);
        }
        return call(SitesGrpc.getRevisionMethod(), SiteRevisionRequest.getDefaultInstance(), timeout)
                .thenApply(response -> new SourceHeadRevision(
                        response.getHeader().getRevision(),
                        response.getHeader().getClusterId(),
                        response.getEpoch(),
                        false,
                        response.getTimeline(),
                        response.getMark()))
                .exceptionallyCompose(failure -> {
                    if (codeOf(failure) != Status.Code.UNIMPLEMENTED) {
                        return CompletableFuture.failedFuture(KvException.causeOf(failure));
                    }
                    endpoint().withoutSites = true;
                    return newestOfEtcd(Duration.ofNanos(deadlineNanos - System.nanoTime()));
                });
    }

    private CompletableFuture<SourceHeadRevision> newestOfEtcd(Duration timeout) {
        RangeRequest oneKey = RangeRequest.newBuilder()
                .setKey(FIRST_KEY)
                .setLimit(1)
                .setKeysOnly(true)
                .build();
        return call(KVGrpc.getRangeMethod(), oneKey, timeout)
                .thenApply(response -> new SourceHeadRevision(
                        response.getHeader().getRevision(), response.getHeader().getClusterId(), 0, true, 0, 0));
    }

    /** Returns the smallest key that is greater than the given one. */
    public static ByteString keyAfter(ByteString key) {
        return key.concat(FIRST_KEY);
    }

    /** Returns the gRPC status code of a failed future's exception. */
    public static Status.Code codeOf(Throwable failure) {
        return Status.fromThrowable(KvException.causeOf(failure)).getCode();
    }

    /**
     * Whether the failure concerns only one member, so that another may answer. A learner refuses with UNAVAILABLE up
     * to etcd 3.5, and with another code in later releases.
     */
    private static boolean isOfOneMember(Status status) {
        return NO_RESPONSE.contains(status.getCode())
                || KvError.LEARNER_NOT_SUPPORTED.text().equals(status.getDescription());
    }

    /** Whether the call failed because the other site does not lead. All of its members would answer the same. */
    public static boolean isSiteRefusal(Throwable failure) {
        String text = String.valueOf(
                Status.fromThrowable(KvException.causeOf(failure)).getDescription());
        return text.startsWith(KvError.SITE_FOLLOWS.text()) || text.startsWith(KvError.SITE_SUPERSEDED.text());
    }

    /**
     * Makes a unary call. Because of retries, the request may reach the other site more than once.
     *
     * @return fails with the {@link StatusRuntimeException} of the last member that was tried
     */
    public <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        return start(new Call<>(method, request, System.nanoTime() + timeout.toNanos(), false, options));
    }

    /** Like {@link #call}, for a response that may be large. It may take any time, as long as its bytes keep arriving. */
    public <Q, A> CompletableFuture<A> download(MethodDescriptor<Q, A> method, Q request, Duration maxSilence) {
        return start(new Call<>(method, request, System.nanoTime() + maxSilence.toNanos(), true, options));
    }

    /** Downloads a response of at most {@code maxBytes}. A larger one is not read: see {@link #isTooLarge}. */
    public <Q, A> CompletableFuture<A> download(
            MethodDescriptor<Q, A> method, Q request, Duration maxSilence, int maxBytes) {
        long deadlineNanos = System.nanoTime() + maxSilence.toNanos();
        return start(new Call<>(method, request, deadlineNanos, true, options.withMaxInboundMessageSize(maxBytes)));
    }

    /** Downloads a page of at most {@code maxBytes}: see {@link PageHeader}. */
    public CompletableFuture<RangeResponse> downloadPage(RangeRequest request, Duration maxSilence, int maxBytes) {
        long deadlineNanos = System.nanoTime() + maxSilence.toNanos();
        CallOptions ofPage = options.withMaxInboundMessageSize(maxBytes).withOption(IS_PAGE, true);
        return start(new Call<>(KVGrpc.getRangeMethod(), request, deadlineNanos, true, ofPage));
    }

    /** Whether gRPC has refused a message for its size. Only the text tells that from an overloaded site. */
    public static boolean isTooLarge(Throwable failure) {
        Status status = Status.fromThrowable(KvException.causeOf(failure));
        return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                && String.valueOf(status.getDescription()).contains("exceeds maximum size");
    }

    private <Q, A> CompletableFuture<A> start(Call<Q, A> call) {
        if (openCalls.incrementAndGet() > MAX_OPEN_CALLS) {
            openCalls.decrementAndGet();
            return CompletableFuture.failedFuture(Status.RESOURCE_EXHAUSTED
                    .withDescription("too many calls to the other site")
                    .asRuntimeException());
        }
        return attempt(call, endpoints.size()).whenComplete((response, failure) -> openCalls.decrementAndGet());
    }

    /** @param left how many members may be asked, this one included */
    private <Q, A> CompletableFuture<A> attempt(Call<Q, A> call, int left) {
        SourceEndpoint asked = endpoint();
        return once(asked, call, left).exceptionallyCompose(failure -> {
            if (!isOfOneMember(Status.fromThrowable(KvException.causeOf(failure))) || isSiteRefusal(failure)) {
                return CompletableFuture.failedFuture(KvException.causeOf(failure));
            }
            leave(asked);
            return left > 1 && call.deadlineNanos - System.nanoTime() > 0
                    ? attempt(call, left - 1)
                    : CompletableFuture.failedFuture(KvException.causeOf(failure));
        });
    }

    /** Asks one member, and once more with a new token if the old one was refused. */
    private <Q, A> CompletableFuture<A> once(SourceEndpoint asked, Call<Q, A> call, int left) {
        Channel channel;
        try {
            channel = asked.channel();
        } catch (StatusRuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return logIn.token(channel, call.deadlineNanos)
                .thenCompose(token -> send(channel, token, call, left).exceptionallyCompose(failure -> {
                    if (!logIn.isRefusal(Status.fromThrowable(KvException.causeOf(failure)))) {
                        return CompletableFuture.failedFuture(KvException.causeOf(failure));
                    }
                    logIn.forget(token);
                    return logIn.token(channel, call.deadlineNanos)
                            .thenCompose(fresh -> send(channel, fresh, call, left));
                }));
    }

    private <Q, A> CompletableFuture<A> send(Channel channel, String token, Call<Q, A> call, int left) {
        long nanos = call.deadlineNanos - System.nanoTime();
        // Use only half of the time, so that the next member can still be tried if this one does not answer.
        long timeoutNanos = left > 1 ? nanos / 2 : nanos;
        if (call.isDownload) {
            SilenceTimeout silence = new SilenceTimeout(timeoutNanos);
            CallOptions traced = call.options.withStreamTracerFactory(silence);
            return silence.start(
                    with(token, call.options, channel).newCall(call.method, traced), call.request, loops.any());
        }
        CallOptions withDeadline = call.options.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
        return UnaryCallFuture.of(with(token, call.options, channel).newCall(call.method, withDeadline), call.request);
    }

    private static Channel with(String token, CallOptions options, Channel channel) {
        Metadata headers = new Metadata();
        headers.put(HAS_LEADER, "true");
        if (options.getOption(IS_PAGE)) {
            PageHeader.addTo(headers);
        }
        if (!token.isEmpty()) {
            headers.put(TOKEN, token);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /**
     * Starts a watch at the current member. If that member is lost, the watch ends, and the next watch goes to another
     * member.
     *
     * @param listener must not block
     */
    public SourceWatch watch(WatchCreateRequest what, SourceWatch.Listener listener) {
        SourceEndpoint asked = endpoint();
        SourceWatch.Listener watched = new SourceWatch.Listener() {
            @Override
            public void onResponse(SourceWatch watch, WatchResponse response) {
                if (response.getCanceled() && response.getCompactRevision() == 0) {
                    logIn.forgetAny(); // a watch reports an expired token as a cancellation
                }
                listener.onResponse(watch, response);
            }

            @Override
            public void onEnd(Status status) {
                if (isOfOneMember(status)) {
                    leave(asked);
                }
                listener.onEnd(status);
            }
        };
        SourceWatch watch = new SourceWatch(watched, () -> leave(asked));
        try {
            Channel channel = asked.channel();
            logIn.token(channel).whenComplete((token, failure) -> {
                if (failure == null) {
                    watch.begin(
                            with(token, options, channel),
                            options.withMaxInboundMessageSize(SiteMemory.OF_PROCESS.watchResponseBytes()),
                            what);
                } else {
                    watch.end(Status.fromThrowable(KvException.causeOf(failure)));
                }
            });
        } catch (StatusRuntimeException e) {
            watch.end(e.getStatus());
        }
        return watch;
    }

    /** The member that calls go to now, as a URL. */
    public String endpointUrl() {
        return endpoint().toString();
    }

    /** Returns the last result of {@link #head}, or null if there is none yet. */
    public @Nullable Heard heard() {
        return heard;
    }

    private SourceEndpoint endpoint() {
        return endpoints.get(current.get());
    }

    /**
     * Sends later calls to the next endpoint. Call this if the current one responds, but may belong to another cluster
     * that has taken a member's former address.
     */
    public void tryNextEndpoint() {
        endpoint().disconnect();
        current.updateAndGet(index -> (index + 1) % endpoints.size());
    }

    private void leave(SourceEndpoint left) {
        left.failed();
        int index = endpoints.indexOf(left);
        current.compareAndSet(index, (index + 1) % endpoints.size());
    }

    /** Ends all calls and watches. */
    @Override
    public void close() {
        endpoints.forEach(SourceEndpoint::close);
    }
}
