package io.lockstep.jepsen.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.Acked;
import io.lockstep.client.ClientException;
import io.lockstep.client.Found;
import io.lockstep.client.KvClient;
import io.lockstep.client.Served;
import io.lockstep.client.Session;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Lockstep's Java client, connected to one node. In a session, the adapters of all nodes share one token. */
public final class KvClientAdapter implements ClientAdapter {
    private final KvClient client;
    private final Performer performer;

    private interface Performer {
        Response perform(Action action);
    }

    /** Creates an adapter without a session. */
    KvClientAdapter(String host, int port) {
        this.client = connect(host, port);
        ActionTranslator.Api api = new Requests(client);
        this.performer = action -> ActionTranslator.perform(api, action);
    }

    /** @param keepsToken false to test the checkers: the adapter then sends stale reads without the token */
    public KvClientAdapter(String host, int port, SessionToken token, boolean keepsToken) {
        this.client = connect(host, port);
        InSession session = new InSession(client, client.session(), token, keepsToken);
        this.performer = action -> action instanceof Action.Write write ? session.write(write) : session.read(action);
    }

    private static KvClient connect(String host, int port) {
        return KvClient.builder()
                .endpoints(host + ":" + port)
                .timeout(Duration.ofMillis(NodeClient.DEFAULT_DEADLINE_MILLIS))
                .nativeTransport(false)
                .build();
    }

    @Override
    public Response perform(Action action, long deadlineMillis) throws CallException {
        try {
            return performer.perform(action);
        } catch (CompletionException e) {
            if (e.getCause() instanceof ClientException failure) {
                Status status = Status.fromCode(failure.code())
                        .withDescription(failure.getMessage())
                        .withCause(failure.getCause());
                throw new CallException(failure instanceof UnknownOutcome ? Outcome.UNKNOWN : Outcome.FAIL, status);
            }
            throw e;
        }
    }

    private record Requests(KvClient client) implements ActionTranslator.Api {
        @Override
        public RangeResponse range(RangeRequest request) {
            return client.raw().range(request).join();
        }

        @Override
        public PutResponse put(PutRequest request) {
            return client.raw().put(request).join();
        }

        @Override
        public DeleteRangeResponse delete(DeleteRangeRequest request) {
            return client.raw().delete(request).join();
        }

        @Override
        public TxnResponse txn(TxnRequest request) {
            return client.raw().txn(request).join();
        }

        @Override
        public CompactionResponse compact(CompactionRequest request) {
            return client.maintenance()
                    .compact(request.getRevision(), request.getPhysical())
                    .join();
        }
    }

    private record InSession(KvClient client, Session session, SessionToken token, boolean keepsToken) {
        Response write(Action.Write write) {
            Acked done = session.keys().async().put(write.key(), write.value()).join();
            long revision = done.revision().orElseThrow();
            token.note(session.token().clusterId(), revision);
            return new Response(revision, true, List.of());
        }

        Response read(Action read) {
            return keepsToken ? readWithToken(read.key()) : readStale(read.key());
        }

        private Response readWithToken(String key) {
            Session.Token seen = token.toKvClient();
            if (seen.revision() > 0) {
                session.follow(seen);
            }
            Found found = session.keys().async().read(key).join();
            Served served = found.served();
            token.note(session.token().clusterId(), served.revision());
            List<KeyVersion> versions = found.keyValues().stream()
                    .map(each -> new KeyVersion(
                            each.key(), each.value(), each.createRevision(), each.modRevision(), each.version()))
                    .toList();
            return new Response(
                    served.revision(),
                    true,
                    versions,
                    served.staleness().map(Duration::toMillis).orElse(Response.UNPROVEN));
        }

        private Response readStale(String key) {
            RangeRequest stale = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setSerializable(true)
                    .build();
            return ActionTranslator.response(client.raw().range(stale).join());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
