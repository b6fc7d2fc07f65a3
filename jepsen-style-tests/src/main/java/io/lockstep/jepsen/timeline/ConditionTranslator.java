package io.lockstep.jepsen.timeline;

import io.lockstep.api.Compare;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.jepsen.timeline.Observation.Refusal;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts a transaction's condition into words, with the writes that depend on it. */
final class ConditionTranslator {
    /** The words cover this many comparisons, and as many writes. */
    private static final int MAX_SHOWN = 3;

    /** A failure can name this many of the keys that a refused transaction would have written. */
    private static final int MAX_KEYS = 16;

    private record Write(Bytes key, String text) {}

    private ConditionTranslator() {}

    /** Returns the condition in the notation of etcdctl, to be appended to a row. */
    static String condition(TxnRequest txn) {
        return " (condition: " + list(txn.getCompareList().stream().map(ConditionTranslator::comparison)) + ")";
    }

    static Refusal refusal(TxnRequest txn) {
        List<Write> writes = writes(txn).limit(MAX_KEYS).toList();
        String purpose = writes.isEmpty() ? "" : " to " + list(writes.stream().map(Write::text));
        return new Refusal(
                "a transaction" + purpose + ", which was refused" + condition(txn),
                writes.stream().map(Write::key).toList(),
                txn.getCompareList().stream()
                        .limit(MAX_SHOWN)
                        .filter(compare -> compare.getRangeEnd().isEmpty())
                        .map(compare -> Bytes.of(compare.getKey()))
                        .distinct()
                        .toList());
    }

    private static String list(Stream<String> texts) {
        List<String> first = texts.limit(MAX_SHOWN + 1).toList();
        return first.stream().limit(MAX_SHOWN).collect(Collectors.joining(" and "))
                + (first.size() > MAX_SHOWN ? " and more" : "");
    }

    private static Stream<Write> writes(TxnRequest txn) {
        return txn.getSuccessList().stream().flatMap(ConditionTranslator::writes);
    }

    private static Stream<Write> writes(RequestOp step) {
        return switch (step.getRequestCase()) {
            case REQUEST_PUT -> {
                Bytes key = Bytes.of(step.getRequestPut().getKey());
                Bytes value = Bytes.of(step.getRequestPut().getValue());
                yield Stream.of(new Write(key, "put " + key.quoted() + value.asValue()));
            }
            case REQUEST_DELETE_RANGE -> {
                KeyRange keys = KeyRange.of(
                        step.getRequestDeleteRange().getKey(),
                        step.getRequestDeleteRange().getRangeEnd());
                yield Stream.of(new Write(keys.key(), "delete " + keys.quoted()));
            }
            case REQUEST_TXN -> writes(step.getRequestTxn());
            case REQUEST_RANGE, REQUEST_NOT_SET -> Stream.empty();
        };
    }

    private static String comparison(Compare compare) {
        String operator = switch (compare.getResult()) {
            case EQUAL -> "=";
            case NOT_EQUAL -> "!=";
            case GREATER -> ">";
            case LESS -> "<";
            case UNRECOGNIZED -> "?";
        };
        String operand = switch (compare.getTarget()) {
            case VERSION -> Long.toString(compare.getVersion());
            case CREATE -> Long.toString(compare.getCreateRevision());
            case MOD -> Long.toString(compare.getModRevision());
            case LEASE -> Long.toHexString(compare.getLease());
            case VALUE -> Bytes.of(compare.getValue()).quoted();
            case UNRECOGNIZED -> "?";
        };
        return compare.getTarget().name().toLowerCase(Locale.ROOT) + "("
                + KeyRange.of(compare.getKey(), compare.getRangeEnd()).quoted() + ") " + operator + " " + operand;
    }
}
