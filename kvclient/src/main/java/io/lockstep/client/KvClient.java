package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client of a cluster. Thread safe. Share one and keep it: it has a connection per endpoint in use. Every call ends
 * by its deadline. Unless it is cancelled, its future fails only with a {@link DefiniteFailure} or an
 * {@link UnknownOutcome}. Futures complete on the callback executor. Dependents may block there, but not to wait for
 * another of these futures, which may need the same threads: use {@link #sync()} for that.
 *
 * <pre>{@code
 * try (KvClient client = KvClient.builder().endpoints("localhost:2379").build()) {
 *     client.sync().put("greeting", "hello");
 *     RangeResponse answer = client.sync().get("greeting");
 * }
 * }</pre>
 */
public final class KvClient implements AutoCloseable {
    private final Transport transport;
    private final List<Endpoint> endpoints;
    private final Duration timeout;

    /** What clients with different time-outs share. */
    record Transport(Call.Setting calls, Callbacks callbacks, KeepAliver keepAliver, Marks marks, Additions additions) {
        Transport(Call.Setting calls, Callbacks callbacks) {
            this(calls, callbacks, new KeepAliver(calls.channels()), new Marks(), new Additions());
        }

        Channels channels() {
            return calls.channels();
        }
    }

    KvClient(Transport transport, List<Endpoint> endpoints, Duration timeout) {
        this.transport = transport;
        this.endpoints = endpoints;
        this.timeout = timeout;
    }

    /** Settings of a new client. */
    public static KvClientBuilder builder() {
        return new KvClientBuilder();
    }

    /**
     * The endpoints of this client, in the order given. Channels of the user's own are named {@code channel:1},
     * {@code channel:2} and so on, in their order, and these names may be used like other endpoints.
     */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** The same client (closing one closes both), whose calls take this long at most. */
    public KvClient withTimeout(Duration timeout) {
        return new KvClient(transport, endpoints, KvClientBuilder.checkTimeout(timeout));
    }

    /** A session of its own: its reads see its writes, and never less than before. */
    public Session session() {
        return new Session(this);
    }

    /** A session that continues another one, even from another machine: its reads see what that one had seen. */
    public Session session(Session.Token token) {
        Session session = session();
        session.follow(token);
        return session;
    }

    /** Leases: granted, kept alive, revoked. */
    public Leases leases() {
        return new Leases(this, transport.keepAliver());
    }

    /** Locks, semaphores and barriers, which end with the lease of their holder. */
    public Locks locks() {
        return new Locks(this);
    }

    /** Elections, of which one leads at a time. */
    public Elections elections() {
        return new Elections(this);
    }

    /** Users, roles and what they may do. */
    public Auth auth() {
        return new Auth(this);
    }

    /**
     * Watches keys. The client itself sets the watch id and the fragments in the request.
     *
     * @param request with the first revision to be notified of; 0: what happens from now on
     */
    public Watch watch(WatchCreateRequest request, WatchListener listener) {
        Watch watch = new Watch(transport.channels(), transport.callbacks().blocking(), request, listener);
        watch.start();
        return watch;
    }

    /**
     * Watches all keys that begin so, from now on. The listener runs on a thread that it may block; it gets each change once
     * and in order, also when the watch has to continue at another member.
     *
     * <p>If the watch ends other than by {@link Watch#close}, its failure goes to that thread's uncaught exception handler, which
     * prints it by default. {@link #watch(WatchOptions, Consumer, Consumer)} hands it to you.
     */
    public Watch watch(String prefix, Consumer<WatchEvent> listener) {
        return withPrefix("").watch(prefix, listener);
    }

    /**
     * Watches what the options say.
     *
     * @param ended is called once if the watch ends other than by {@link Watch#close}: its next revision is compacted
     *     ({@code OUT_OF_RANGE}), so that changes were missed, or the server refuses the watch. Lost members and connections
     *     do not end it
     */
    public Watch watch(WatchOptions options, Consumer<WatchEvent> listener, Consumer<ClientException> ended) {
        return withPrefix("").watch(options, listener, ended);
    }

    /**
     * What the options say, for reactive libraries and Kotlin's flows. Each subscriber has a watch of its own, from the time when it
     * subscribes. It gets as many events as it requests. While it requests none, a thread waits for it, and the events stay at the
     * server.
     *
     * <p>The stream ends with a {@link ClientException} when the watch does, see {@link #watch(WatchOptions, Consumer, Consumer)}, and
     * is complete when the client is closed.
     */
    public Flow.Publisher<WatchEvent> events(WatchOptions options) {
        return withPrefix("").events(options);
    }

    /**
     * A copy of all keys that begin so, which follows their changes until it or the client is closed. The future completes
     * when the copy is there. The keys must fit into this process's memory.
     */
    public CompletableFuture<Replica> replica(String prefix) {
        return outer(new Replica(this, Prefix.NONE, KeyRange.prefix(prefix)).start(), Replica::close);
    }

    /** The keys that begin so, for a part of the application that must not see the others. Its calls block. */
    public Keyspace withPrefix(String prefix) {
        return new Keyspace(this, KeyCalls.of(this), Prefix.NONE.then(prefix));
    }

    /** The same client with blocking calls. */
    public SyncKvClient sync() {
        return new SyncKvClient(this);
    }

    /** What operators ask: alarms, defragmentation, leadership, backups. */
    public Maintenance maintenance() {
        return new Maintenance(this);
    }

    /** Who belongs to the cluster. */
    public Cluster cluster() {
        return new Cluster(this);
    }

    /** Which of several clusters leads, and which follow it. */
    public Sites sites() {
        return new Sites(this);
    }

    /** A linearizable read of one key. */
    public CompletableFuture<RangeResponse> get(ByteString key) {
        return get(key, GetOptions.DEFAULT);
    }

    /**
     * Reads the key, or what the options select; {@link Served#of(RangeResponse)} tells how stale the answer may be.
     */
    public CompletableFuture<RangeResponse> get(ByteString key, GetOptions options) {
        return range(options.toRequest(key));
    }

    /** The value as text; empty: the key does not exist. */
    public CompletableFuture<Optional<String>> getString(String key) {
        return found(key, GetOptions.DEFAULT, found -> found.first().map(KeyValue::value));
    }

    /** Reads one key, linearizably; empty: it does not exist. */
    public CompletableFuture<Optional<KeyValue>> find(String key) {
        return found(key, GetOptions.DEFAULT, Found::first);
    }

    /** Reads all keys that begin so, linearizably and as of one revision; the empty text: all keys. */
    public CompletableFuture<Found> list(String prefix) {
        return read(prefix, GetOptions.DEFAULT.withPrefix());
    }

    /** Reads the key, or what the options select; the answer says how stale it may be. */
    public CompletableFuture<Found> read(String key, GetOptions options) {
        return found(key, options, found -> found);
    }

    /** Cancelling the future cancels the call. */
    private <A> CompletableFuture<A> found(String key, GetOptions options, Function<Found, A> form) {
        CompletableFuture<RangeResponse> call = rangeInner(options.toRequest(ByteString.copyFromUtf8(key)));
        CompletableFuture<A> inner = new CompletableFuture<>();
        call.whenComplete((answer, failure) -> {
            if (failure == null) {
                inner.complete(form.apply(Found.of(answer)));
            } else {
                inner.completeExceptionally(failure);
            }
        });
        inner.whenComplete((answer, failure) -> {
            if (inner.isCancelled()) {
                call.cancel(false);
            }
        });
        return outer(inner);
    }

    /** The request as it goes over the wire. */
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return outer(rangeInner(request));
    }

    /** Writes the key. */
    public CompletableFuture<PutResponse> put(ByteString key, ByteString value) {
        return put(key, value, PutOptions.DEFAULT);
    }

    /** Writes the key, as UTF-8. */
    public CompletableFuture<PutResponse> put(String key, String value) {
        return put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
    }

    /** Writes the key; {@link Acked#of(PutResponse)} tells whether the write is committed. */
    public CompletableFuture<PutResponse> put(ByteString key, ByteString value, PutOptions options) {
        return put(options.toRequest(key, value));
    }

    /** The request as it goes over the wire. */
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return outer(write(KVGrpc.getPutMethod(), request));
    }

    /** Deletes one key; one that is not there is no failure. */
    public CompletableFuture<DeleteRangeResponse> delete(ByteString key) {
        return delete(KeyRange.single(key));
    }

    /** Deletes one key; one that is not there is no failure. */
    public CompletableFuture<DeleteRangeResponse> delete(String key) {
        return delete(KeyRange.single(key));
    }

    /** Deletes all keys of the range. */
    public CompletableFuture<DeleteRangeResponse> delete(KeyRange range) {
        return delete(range, Ack.QUORUM);
    }

    /** @param ack when the deletion is acknowledged */
    public CompletableFuture<DeleteRangeResponse> delete(KeyRange range, Ack ack) {
        return delete(DeleteRangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setAck(ack.wire())
                .build());
    }

    /** The request as it goes over the wire. */
    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return outer(write(KVGrpc.getDeleteRangeMethod(), request));
    }

    /** Runs the transaction; whether its conditions held is in the answer. */
    public CompletableFuture<TxnResponse> commit(Txn txn) {
        return txn(txn.toRequest());
    }

    /** The request as it goes over the wire. */
    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return outer(txnInner(request));
    }

    /**
     * Removes from history what was overwritten or deleted before the revision.
     *
     * @param physical answer only when the space is released
     */
    public CompletableFuture<CompactionResponse> compact(long revision, boolean physical) {
        return outer(compactInner(revision, physical));
    }

    /** This member's own view of itself. Tried once. */
    public CompletableFuture<StatusResponse> status(Endpoint member) {
        return outer(statusInner(member));
    }

    /**
     * The hash of this member's keys up to the revision, equal on all members. Tried once.
     *
     * @param revision 0: the newest
     */
    public CompletableFuture<HashKVResponse> hashKv(Endpoint member, long revision) {
        return outer(hashKvInner(member, revision));
    }

    /** A read that this member must answer itself. Tried once. */
    public CompletableFuture<RangeResponse> range(Endpoint member, RangeRequest request) {
        return outer(rangeInner(member, request));
    }

    /** Who belongs to the cluster; linearizable reads ask a quorum, stale ones tell what the answering member knows. */
    public CompletableFuture<MemberListResponse> memberList(Consistency consistency) {
        return outer(memberListInner(consistency));
    }

    /** Ends the connections and the client's threads. Calls in flight fail. Blocks for at most some seconds. */
    @Override
    public void close() {
        transport.keepAliver().close();
        transport.channels().close();
        transport.callbacks().close();
    }

    Channels channels() {
        return transport.channels();
    }

    Duration timeout() {
        return timeout;
    }

    Marks marks() {
        return transport.marks();
    }

    Additions additions() {
        return transport.additions();
    }

    /** A failure by the client's own decision: nothing was sent. */
    ClientException refusal(Status.Code code, String why) {
        String asked = channels().current().endpoint().toString();
        return Failure.ofClient(code, why)
                .toException(new ClientException.Attempts(0, asked, channels().size(), List.of()));
    }

    <Q, A> CompletableFuture<A> read(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, Call.Kind.READ);
    }

    /** A question that any member answers from its own state. */
    <Q, A> CompletableFuture<A> localRead(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, Call.Kind.LOCAL_READ);
    }

    <Q, A> CompletableFuture<A> write(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, Call.Kind.WRITE);
    }

    CompletableFuture<RangeResponse> rangeInner(RangeRequest request) {
        return call(KVGrpc.getRangeMethod(), request, isNear(request) ? Call.Kind.NEAR_READ : Call.Kind.READ);
    }

    /** Whether any member may answer by itself, so that the nearest one is asked. */
    static boolean isNear(RangeRequest request) {
        return request.getSerializable() || request.hasMaxStalenessMillis() || request.getMinRevision() > 0;
    }

    CompletableFuture<RangeResponse> rangeInner(Endpoint member, RangeRequest request) {
        return at(member, KVGrpc.getRangeMethod(), request);
    }

    CompletableFuture<TxnResponse> txnInner(TxnRequest request) {
        boolean near = request.hasMaxStalenessMillis() || request.getMinRevision() > 0;
        Call.Kind read = near ? Call.Kind.NEAR_READ : Call.Kind.READ;
        return call(KVGrpc.getTxnMethod(), request, Txn.mayWrite(request) ? Call.Kind.WRITE : read);
    }

    CompletableFuture<CompactionResponse> compactInner(long revision, boolean physical) {
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(physical)
                .build();
        return write(KVGrpc.getCompactMethod(), request);
    }

    CompletableFuture<StatusResponse> statusInner(Endpoint member) {
        return at(member, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    CompletableFuture<HashKVResponse> hashKvInner(Endpoint member, long revision) {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        return at(member, MaintenanceGrpc.getHashKVMethod(), request);
    }

    CompletableFuture<MemberListResponse> memberListInner(Consistency consistency) {
        RangeRequest.Builder setting = RangeRequest.newBuilder();
        consistency.applyTo(setting);
        MemberListRequest request = MemberListRequest.newBuilder()
                .setLinearizable(!setting.getSerializable())
                .build();
        Call.Kind kind = request.getLinearizable() ? Call.Kind.READ : Call.Kind.LOCAL_READ;
        return call(ClusterGrpc.getMemberListMethod(), request, kind);
    }

    private <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, Call.Kind kind) {
        return new Call<>(transport.calls(), new Call.Order<>(method, request, kind, timeout.toNanos())).start();
    }

    /** Has a thread for each task that listens to a watch, and may block. */
    Executor listening() {
        return transport.callbacks().blocking();
    }

    /** Logs in for a stream that the caller starts. Completes within some seconds with the outcome. */
    CompletableFuture<Status> logIn(Endpoint member) {
        CompletableFuture<Status> done = new CompletableFuture<>();
        transport.channels().whenLoggedIn(transport.channels().of(member), done::complete);
        return done;
    }

    Channel channel(Endpoint member) {
        return transport.channels().of(member).channel();
    }

    <Q, A> CompletableFuture<A> at(Endpoint member, MethodDescriptor<Q, A> method, Q request) {
        return at(member, method, request, Call.Kind.READ);
    }

    <Q, A> CompletableFuture<A> at(Endpoint member, MethodDescriptor<Q, A> method, Q request, Call.Kind kind) {
        Call.Order<Q, A> order = new Call.Order<>(method, request, kind, timeout.toNanos());
        Slot slot = transport.channels().of(member);
        return new Call<>(transport.calls(), slot, order).start();
    }

    <A> CompletableFuture<A> outer(CompletableFuture<A> inner) {
        return outer(inner, answer -> {});
    }

    /** @param unwanted receives the answer if the user has cancelled meanwhile */
    <A> CompletableFuture<A> outer(CompletableFuture<A> inner, Consumer<A> unwanted) {
        return transport.callbacks().handOver(inner, unwanted);
    }
}
