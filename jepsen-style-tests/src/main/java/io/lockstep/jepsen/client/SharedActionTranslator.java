package io.lockstep.jepsen.client;

import com.google.protobuf.ByteString;
import io.lockstep.api.Ack;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Response;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.ResolveResponse;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.ShareStatusResponse;
import io.lockstep.proto.share.SharesGrpc.SharesBlockingStub;
import io.lockstep.proto.share.VersionId;
import java.util.ArrayList;
import java.util.List;

/** Translates the actions on shared prefixes into requests, and the responses into responses. */
record SharedActionTranslator(ActionTranslator.Api kv, SharesBlockingStub shares) {
    /** Performs any action. Exceptions of the call are passed on. */
    Response perform(Action action) {
        if (action instanceof Action.Replace replace) {
            return replace(replace);
        }
        if (action instanceof Action.ListConflicts list) {
            return conflicts(list.key());
        }
        if (action instanceof Action.Resolve resolve) {
            return resolve(resolve);
        }
        return action instanceof Action.AskLag ? lag(action.key()) : ActionTranslator.perform(kv, action);
    }

    private Response replace(Action.Replace action) {
        Ack ack = action.awaitsSites() ? Ack.ACK_SITES : Ack.ACK_UNSET;
        if (action.isOnePut()) {
            PutResponse put = kv.put(put(action, action.key()).setAck(ack).build());
            return written(put.getHeader(), previous(put));
        }
        if (action.puts().isEmpty()) {
            String last = action.deletes().get(action.deletes().size() - 1);
            DeleteRangeResponse delete = kv.delete(delete(action.key())
                    .setRangeEnd(ActionTranslator.bytes(last + '\0'))
                    .setAck(ack)
                    .build());
            return written(delete.getHeader(), delete.getPrevKvsList());
        }
        TxnRequest.Builder request = TxnRequest.newBuilder().setAck(ack);
        action.puts()
                .keySet()
                .forEach(key -> request.addSuccess(RequestOp.newBuilder().setRequestPut(put(action, key))));
        action.deletes()
                .forEach(key -> request.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete(key))));
        TxnResponse txn = kv.txn(request.build());
        List<KeyValue> replaced = new ArrayList<>();
        for (ResponseOp step : txn.getResponsesList()) {
            replaced.addAll(previous(step.getResponsePut()));
            replaced.addAll(step.getResponseDeleteRange().getPrevKvsList());
        }
        return written(txn.getHeader(), replaced);
    }

    private static PutRequest.Builder put(Action action, String key) {
        return ActionTranslator.putOf(key, action.puts().getOrDefault(key, "")).toBuilder()
                .setPrevKv(true);
    }

    private static DeleteRangeRequest.Builder delete(String key) {
        return DeleteRangeRequest.newBuilder()
                .setKey(ActionTranslator.bytes(key))
                .setPrevKv(true);
    }

    private static List<KeyValue> previous(PutResponse put) {
        return put.hasPrevKv() ? List.of(put.getPrevKv()) : List.of();
    }

    private static Response written(ResponseHeader header, List<KeyValue> replaced) {
        return new Response(
                header.getRevision(),
                true,
                replaced.stream().map(KeyVersion::of).toList(),
                Response.UNPROVEN,
                new Response.Acknowledged(true, header.getAckMissingList()));
    }

    private Response conflicts(String prefix) {
        ConflictsRequest.Builder request = ConflictsRequest.newBuilder()
                .setKey(ActionTranslator.bytes(prefix))
                .setRangeEnd(ActionTranslator.prefixEnd(prefix));
        List<ConflictingVersion> rivals = new ArrayList<>();
        ConflictsResponse page;
        do {
            page = shares.conflicts(request.build());
            for (Conflict conflict : page.getConflictsList()) {
                conflict.getVersionsList()
                        .forEach(version -> rivals.add(new ConflictingVersion(
                                conflict.getKey().toStringUtf8(),
                                version.getOrigin(),
                                version.getNumber(),
                                version.getSite(),
                                version.getDeleted() ? null : version.getValue().toStringUtf8())));
                request.setKey(conflict.getKey().concat(ByteString.copyFrom(new byte[1])));
            }
        } while (page.getMore());
        return new Response(
                page.getHeader().getRevision(),
                true,
                List.of(),
                Response.UNPROVEN,
                Response.Acknowledged.COMMITTED,
                rivals);
    }

    private Response resolve(Action.Resolve action) {
        ResolveRequest.Builder request = ResolveRequest.newBuilder()
                .setKey(ActionTranslator.bytes(action.key()))
                .setDelete(action.value() == null)
                .setValue(ActionTranslator.bytes(action.puts().getOrDefault(action.key(), "")));
        action.replaces()
                .forEach(rival -> request.addReplaces(
                        VersionId.newBuilder().setOrigin(rival.origin()).setNumber(rival.number())));
        ResolveResponse response = shares.resolve(request.build());
        return new Response(response.getHeader().getRevision(), response.getSucceeded(), List.of());
    }

    private Response lag(String prefix) {
        ShareStatusResponse response = shares.status(ShareStatusRequest.getDefaultInstance());
        long millis = response.getSharesList().stream()
                .filter(status -> status.getShare().getPrefix().equals(ActionTranslator.bytes(prefix)))
                .flatMap(status -> status.getLinksList().stream())
                .mapToLong(link -> link.hasBehindMillis() ? link.getBehindMillis() : Response.UNPROVEN)
                .findFirst()
                .orElse(Response.UNPROVEN);
        return new Response(response.getHeader().getRevision(), true, List.of(), millis);
    }
}
