package io.lockstep.jepsen.client;

import com.google.protobuf.ByteString;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.jepsen.history.Ack;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Response;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Translates actions into requests of the KV API, and the responses into responses. */
final class ActionTranslator {
    /** The calls of the KV API. Each method blocks. */
    interface Api {
        RangeResponse range(RangeRequest request);

        PutResponse put(PutRequest request);

        DeleteRangeResponse delete(DeleteRangeRequest request);

        TxnResponse txn(TxnRequest request);

        CompactionResponse compact(CompactionRequest request);
    }

    private ActionTranslator() {}

    /** Performs any action through the API. Exceptions of the call are passed on. */
    static Response perform(Api api, Action action) {
        if (action instanceof Action.Read read) {
            return range(api, withConsistency(key(read.key()), read.consistency()));
        }
        if (action instanceof Action.ReadSince read) {
            return range(api, key(read.key()).setMinRevision(read.minRevision()));
        }
        if (action instanceof Action.ReadAt read) {
            return range(api, key(read.key()).setRevision(read.atRevision()));
        }
        if (action instanceof Action.Scan scan) {
            return range(
                    api,
                    key(scan.key())
                            .setRangeEnd(prefixEnd(scan.key()))
                            .setSerializable(scan.consistency() == Consistency.STALE));
        }
        if (action instanceof Action.Write write) {
            return write(api, write);
        }
        if (action instanceof Action.Delete delete) {
            DeleteRangeResponse response = api.delete(
                    DeleteRangeRequest.newBuilder().setKey(bytes(delete.key())).build());
            return new Response(response.getHeader().getRevision(), response.getDeleted() > 0, List.of());
        }
        if (action instanceof Action.Compact compact) {
            CompactionRequest request = CompactionRequest.newBuilder()
                    .setRevision(compact.revision())
                    .build();
            return new Response(api.compact(request).getHeader().getRevision(), true, List.of());
        }
        if (action instanceof Action.Transact transact) {
            return transact(api, transact, transact.keys());
        }
        return transact(api, action, List.of(action.key()));
    }

    private static RangeRequest.Builder withConsistency(RangeRequest.Builder request, Consistency consistency) {
        return switch (consistency) {
            case LINEARIZABLE -> request;
            case STALE -> request.setSerializable(true);
            case BOUNDED -> request.setMaxStalenessMillis(Consistency.BOUND_MILLIS);
            case BOUNDED_HERE -> request.setSerializable(true).setMaxStalenessMillis(Consistency.BOUND_MILLIS);
            case SESSION -> throw new IllegalArgumentException("a session needs a client that keeps its token");
        };
    }

    private static Response write(Api api, Action.Write write) {
        PutRequest request = putOf(write.key(), write.value()).toBuilder()
                .setAck(wire(write.ack()))
                .build();
        ResponseHeader header = api.put(request).getHeader();
        boolean committed = !header.hasRevisionKnown() || header.getRevisionKnown();
        return new Response(
                header.getRevision(),
                true,
                List.of(),
                Response.UNPROVEN,
                new Response.Acknowledged(committed, header.getAckMissingList()));
    }

    /** A quorum write leaves the field unset, so that etcd understands the request too. */
    private static io.lockstep.api.Ack wire(Ack ack) {
        return switch (ack) {
            case ACCEPTED -> io.lockstep.api.Ack.ACK_ACCEPTED;
            case QUORUM -> io.lockstep.api.Ack.ACK_UNSET;
            case ALL -> io.lockstep.api.Ack.ACK_ALL;
        };
    }

    static Response range(Api api, RangeRequest.Builder request) {
        return response(api.range(request.build()));
    }

    static Response response(RangeResponse response) {
        ResponseHeader header = response.getHeader();
        return new Response(
                header.getRevision(),
                true,
                versions(response),
                header.hasStalenessMillis() ? header.getStalenessMillis() : Response.UNPROVEN);
    }

    /** Runs a transaction that does the action's puts if its conditions hold, and otherwise reads the keys. */
    private static Response transact(Api api, Action action, Collection<String> keys) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        action.conditions().forEach((key, value) -> request.addCompare(holds(key, value)));
        action.puts()
                .forEach((key, value) ->
                        request.addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key, value))));
        keys.forEach(key -> request.addFailure(RequestOp.newBuilder().setRequestRange(key(key))));
        TxnResponse response = api.txn(request.build());
        List<KeyVersion> found = response.getSucceeded()
                ? List.of()
                : response.getResponsesList().stream()
                        .flatMap(read -> versions(read.getResponseRange()).stream())
                        .toList();
        return new Response(response.getHeader().getRevision(), response.getSucceeded(), found);
    }

    private static Compare holds(String key, Optional<String> value) {
        Compare.Builder compare = Compare.newBuilder().setKey(bytes(key)).setResult(Compare.CompareResult.EQUAL);
        return value.map(expected ->
                        compare.setTarget(Compare.CompareTarget.VALUE).setValue(bytes(expected)))
                .orElseGet(
                        () -> compare.setTarget(Compare.CompareTarget.VERSION).setVersion(0))
                .build();
    }

    static RangeRequest.Builder key(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key));
    }

    static PutRequest putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** Returns the end of the range of keys with this prefix. The prefix's last character must be ASCII. */
    static ByteString prefixEnd(String prefix) {
        int last = prefix.length() - 1;
        return bytes(prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
    }

    static List<KeyVersion> versions(RangeResponse response) {
        return response.getKvsList().stream().map(KeyVersion::of).toList();
    }
}
