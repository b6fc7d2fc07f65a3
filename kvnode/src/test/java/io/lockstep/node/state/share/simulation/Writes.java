package io.lockstep.node.state.share.simulation;

import static io.lockstep.fixtures.Requests.putRequest;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.log.Command;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the commands of clients, and tells what they change. */
final class Writes {
    private Writes() {}

    static RequestOp put(String key, String value) {
        return RequestOp.newBuilder().setRequestPut(putRequest(key, value)).build();
    }

    /** An empty end stands for the single key. */
    static RequestOp delete(String key, String end) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(MemoryStore.bytes(key))
                        .setRangeEnd(MemoryStore.bytes(end)))
                .build();
    }

    /** Several steps become a transaction. */
    static Command.Builder command(List<RequestOp> steps) {
        if (steps.size() > 1) {
            return Command.newBuilder().setTxn(TxnRequest.newBuilder().addAllSuccess(steps));
        }
        RequestOp step = steps.get(0);
        return step.hasRequestPut()
                ? Command.newBuilder().setPut(step.getRequestPut())
                : Command.newBuilder().setDeleteRange(step.getRequestDeleteRange());
    }

    /** Returns the keys that the command would change, in order, with their new values. A deleted key has null. */
    static Map<String, String> changes(Command command, MemoryStore store) {
        Map<String, String> changes = new LinkedHashMap<>();
        for (RequestOp step : steps(command)) {
            if (step.hasRequestPut()) {
                PutRequest put = step.getRequestPut();
                changes.put(put.getKey().toStringUtf8(), put.getValue().toStringUtf8());
            } else {
                String from = step.getRequestDeleteRange().getKey().toStringUtf8();
                String to = step.getRequestDeleteRange().getRangeEnd().toStringUtf8();
                store.keys(from, to.isEmpty() ? from + "\0" : to).keySet().forEach(key -> changes.put(key, null));
            }
        }
        return changes;
    }

    private static List<RequestOp> steps(Command command) {
        if (command.hasTxn()) {
            return command.getTxn().getSuccessList();
        }
        RequestOp.Builder step = RequestOp.newBuilder();
        return List.of(
                command.hasPut()
                        ? step.setRequestPut(command.getPut()).build()
                        : step.setRequestDeleteRange(command.getDeleteRange()).build());
    }
}
