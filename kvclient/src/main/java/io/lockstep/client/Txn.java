package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.client.internal.backend.KeyPrefix;
import java.util.List;
import java.util.stream.Stream;

/**
 * A transaction: if all conditions hold, the steps of {@code then} run, else those of {@code otherwise}. All of
 * its changes have the same revision. Immutable: each method returns a changed copy.
 *
 * <pre>{@code
 * keys.commit(Txn.when(Compare.missing("owner")).then(Op.put("owner", "me")).otherwise(Op.get("owner")));
 * }</pre>
 *
 * <p>Committing a transaction without steps throws an {@link IllegalStateException} if {@code then} or
 * {@code otherwise} was called on it, because the program has evidently dropped their result.
 */
@CheckReturnValue
public final class Txn {
    private static final int SHOWN_PER_LIST = 8;

    private final List<Compare> conditions;
    private final List<Op> success;
    private final List<Op> failure;

    /** A request that holds only the consistency and the acknowledgement level. */
    private final TxnRequest settings;

    /** Whether {@code then} or {@code otherwise} was called. A race between threads can at most hide that mistake. */
    private boolean askedForSteps;

    private Txn(List<Compare> conditions, List<Op> success, List<Op> failure, TxnRequest settings) {
        this.conditions = conditions;
        this.success = success;
        this.failure = failure;
        this.settings = settings;
    }

    /** Starts a transaction whose conditions must all hold. Without any, the steps of {@code then} always run. */
    public static Txn when(Compare... conditions) {
        requireNonNull(conditions, "conditions");
        return when(List.of(conditions));
    }

    /** Like {@link #when(Compare...)}, for a list, which is copied. */
    public static Txn when(List<Compare> conditions) {
        requireNonNull(conditions, "conditions");
        return new Txn(List.copyOf(conditions), List.of(), List.of(), TxnRequest.getDefaultInstance());
    }

    /** Returns a transaction without conditions. */
    public static Txn of(Op... steps) {
        return when().then(steps);
    }

    /** Like {@link #of(Op...)}, for a list, which is copied. */
    public static Txn of(List<Op> steps) {
        return when().then(steps);
    }

    /** Adds steps for when the conditions hold. They run in this order and see each other's changes. */
    public Txn then(Op... steps) {
        requireNonNull(steps, "steps");
        return then(List.of(steps));
    }

    /** Like {@link #then(Op...)}, for a list, which is copied. */
    public Txn then(List<Op> steps) {
        requireNonNull(steps, "steps");
        askedForSteps = true;
        return new Txn(conditions, joined(success, steps), failure, settings);
    }

    /** Adds steps for when a condition does not hold. */
    public Txn otherwise(Op... steps) {
        requireNonNull(steps, "steps");
        return otherwise(List.of(steps));
    }

    /** Like {@link #otherwise(Op...)}, for a list, which is copied. */
    public Txn otherwise(List<Op> steps) {
        requireNonNull(steps, "steps");
        askedForSteps = true;
        return new Txn(conditions, success, joined(failure, steps), settings);
    }

    /** Notices {@code txn.then(step); commit(txn)}, which would report a success although it has done nothing. */
    private void refuseDroppedSteps() {
        if (askedForSteps && success.isEmpty() && failure.isEmpty()) {
            throw new IllegalStateException(this + " has no steps: then() and otherwise() return a new Txn, so write"
                    + " txn = txn.then(...); to check only its conditions, commit txn.then()");
        }
    }

    private static List<Op> joined(List<Op> first, List<Op> more) {
        return Stream.concat(first.stream(), List.copyOf(more).stream()).toList();
    }

    /** Sets the consistency of a read-only transaction. A transaction that may write allows only the default. */
    public Txn consistency(Consistency consistency) {
        RangeRequest.Builder setting = RangeRequest.newBuilder();
        consistency.applyTo(setting);
        TxnRequest.Builder changed = settings.toBuilder().setMinRevision(setting.getMinRevision());
        if (setting.hasMaxStalenessMillis()) {
            changed.setMaxStalenessMillis(setting.getMaxStalenessMillis());
        }
        return with(changed);
    }

    /** Sets when a transaction that writes is acknowledged: any level but {@link Ack#ACCEPTED}. */
    public Txn ack(Ack ack) {
        return with(settings.toBuilder().setAck(ack.wire()));
    }

    private Txn with(TxnRequest.Builder changedSettings) {
        Txn copy = new Txn(conditions, success, failure, changedSettings.build());
        copy.askedForSteps = askedForSteps;
        return copy;
    }

    /**
     * Names the keys of the first conditions and steps, but no values, like {@code Txn[when=[value of a], then=[put a],
     * otherwise=[]]}.
     */
    @Override
    public String toString() {
        return "Txn[when=" + abridged(conditions) + ", then=" + abridged(success) + ", otherwise=" + abridged(failure)
                + "]";
    }

    private static String abridged(List<?> all) {
        int more = all.size() - SHOWN_PER_LIST;
        return more <= 0 ? all.toString() : all.subList(0, SHOWN_PER_LIST) + " and " + more + " more";
    }

    io.lockstep.api.Ack wireAck() {
        return settings.getAck();
    }

    /** Returns etcd's message, for {@link RawCalls#txn}. */
    public TxnRequest toRequest() {
        return toRequest(KeyPrefix.NONE);
    }

    TxnRequest toRequest(KeyPrefix prefix) {
        refuseDroppedSteps();
        TxnRequest.Builder request = settings.toBuilder();
        conditions.forEach(condition -> request.addAllCompare(condition.toMessages(prefix)));
        success.forEach(step -> request.addSuccess(step.toMessage(prefix)));
        failure.forEach(step -> request.addFailure(step.toMessage(prefix)));
        return request.build();
    }

    /** Returns the transaction with this prefix added to its keys. No keyspace adds a further prefix. */
    Txn in(KeyPrefix prefix) {
        refuseDroppedSteps();
        return new Txn(
                conditions.stream().map(condition -> condition.in(prefix)).toList(),
                success.stream().map(step -> step.in(prefix)).toList(),
                failure.stream().map(step -> step.in(prefix)).toList(),
                settings);
    }
}
