package io.lockstep.jepsen.client;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Response;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An unmodified jetcd, connected to one node. jetcd knows nothing of sessions, so a gRPC interceptor adds the session's
 * token to each call as metadata.
 */
public final class JetcdAdapter implements ClientAdapter {
    private static final Metadata.Key<String> MIN_REVISION =
            Metadata.Key.of("lockstep-min-revision", Metadata.ASCII_STRING_MARSHALLER);

    private final Client client;
    private final KV kv;
    private final SessionToken token;
    private final boolean keepsToken;

    /** Written by the calling thread before each call, and read by the jetcd thread that sends the call. */
    private volatile String header = "";

    /** Creates an adapter without a session. */
    JetcdAdapter(String host, int port) {
        this(host, port, new SessionToken(), false);
    }

    /** @param keepsToken false to test the checkers: the adapter then sends stale reads without the token */
    public JetcdAdapter(String host, int port, SessionToken token, boolean keepsToken) {
        this.client = Client.builder()
                .endpoints("http://" + host + ":" + port)
                .retryMaxAttempts(0) // otherwise jetcd would retry writes
                .waitForReady(false)
                .interceptor(new AddHeader())
                .build();
        this.kv = client.getKVClient();
        this.token = token;
        this.keepsToken = keepsToken;
    }

    private final class AddHeader implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata metadata) {
                    if (!header.isEmpty()) {
                        metadata.put(MIN_REVISION, header);
                    }
                    super.start(listener, metadata);
                }
            };
        }
    }

    @Override
    public Response perform(Action action, long deadlineMillis) throws CallException {
        header = keepsToken ? token.toHeader() : "";
        if (action instanceof Action.Write write) {
            PutResponse done = await(action, kv.put(bytes(write.key()), bytes(write.value())), deadlineMillis);
            return noted(done, true, List.of());
        }
        if (action instanceof Action.Delete delete) {
            DeleteResponse done = await(action, kv.delete(bytes(delete.key())), deadlineMillis);
            return noted(done, done.getDeleted() > 0, List.of());
        }
        if (action instanceof Action.Transact transact) {
            return transact(transact, transact.keys(), deadlineMillis);
        }
        if (action instanceof Action.CompareAndSet swap) {
            return transact(swap, List.of(swap.key()), deadlineMillis);
        }
        GetResponse found = await(action, kv.get(bytes(action.key()), optionOf(action)), deadlineMillis);
        return noted(found, true, versions(found));
    }

    private GetOption optionOf(Action action) {
        GetOption.Builder option = GetOption.builder();
        if (action instanceof Action.Read read) {
            boolean stale = read.consistency() == Consistency.STALE
                    || (read.consistency() == Consistency.SESSION && !keepsToken);
            return option.withSerializable(stale).build();
        }
        if (action instanceof Action.ReadAt read) {
            return option.withRevision(read.atRevision()).build();
        }
        if (action instanceof Action.Scan scan) {
            return option.isPrefix(true)
                    .withSerializable(scan.consistency() == Consistency.STALE)
                    .build();
        }
        throw new IllegalArgumentException("jetcd does not support " + action.name());
    }

    /** Runs a transaction that does the action's puts if its conditions hold, and otherwise reads the keys. */
    private Response transact(Action action, Collection<String> keys, long deadlineMillis) throws CallException {
        Cmp[] conditions = action.conditions().entrySet().stream()
                .map(expected -> new Cmp(
                        bytes(expected.getKey()),
                        Cmp.Op.EQUAL,
                        expected.getValue()
                                .<CmpTarget<?>>map(value -> CmpTarget.value(bytes(value)))
                                .orElseGet(() -> CmpTarget.version(0))))
                .toArray(Cmp[]::new);
        Op[] puts = action.puts().entrySet().stream()
                .map(put -> Op.put(bytes(put.getKey()), bytes(put.getValue()), PutOption.DEFAULT))
                .toArray(Op[]::new);
        Op[] reads =
                keys.stream().map(key -> Op.get(bytes(key), GetOption.DEFAULT)).toArray(Op[]::new);
        TxnResponse done =
                await(action, kv.txn().If(conditions).Then(puts).Else(reads).commit(), deadlineMillis);
        List<KeyVersion> found = done.isSucceeded()
                ? List.of()
                : done.getGetResponses().stream()
                        .flatMap(read -> versions(read).stream())
                        .toList();
        return noted(done, done.isSucceeded(), found);
    }

    private static List<KeyVersion> versions(GetResponse found) {
        return found.getKvs().stream().map(JetcdAdapter::version).toList();
    }

    private Response noted(io.etcd.jetcd.Response response, boolean succeeded, List<KeyVersion> versions) {
        io.etcd.jetcd.Response.Header said = response.getHeader();
        token.note(said.getClusterId(), said.getRevision());
        return new Response(said.getRevision(), succeeded, versions);
    }

    private static <A> A await(Action action, CompletableFuture<A> call, long deadlineMillis) throws CallException {
        try {
            return call.get(deadlineMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Status status = Status.fromThrowable(e);
            throw new CallException(ErrorClassifier.outcomeOf(action, status), status);
        } catch (TimeoutException e) {
            call.cancel(true);
            Status status = Status.DEADLINE_EXCEEDED.withDescription("no answer in " + deadlineMillis + " ms");
            throw new CallException(ErrorClassifier.outcomeOf(action, status), status);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static KeyVersion version(KeyValue kv) {
        return new KeyVersion(
                kv.getKey().toString(StandardCharsets.UTF_8),
                kv.getValue().toString(StandardCharsets.UTF_8),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion());
    }

    @Override
    public void close() {
        client.close();
    }
}
