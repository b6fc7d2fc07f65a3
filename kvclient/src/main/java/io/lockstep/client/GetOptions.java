package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;

/**
 * The options of a read. Immutable: each method returns a changed copy, so options can be constants.
 *
 * <pre>{@code
 * keys.read("user/", GetOptions.DEFAULT.withPrefix().limit(100).keysOnly());
 * }</pre>
 *
 * <p>{@link #withPrefix}, {@link #fromKey} and {@link #range} exclude each other: a second one throws an {@link
 * IllegalStateException}.
 */
@CheckReturnValue
public final class GetOptions {
    /** Reads one key, linearizably. */
    public static final GetOptions DEFAULT = new GetOptions(
            Shape.SINGLE, ByteString.EMPTY, Consistency.linearizable(), RangeRequest.getDefaultInstance());

    private enum Shape {
        SINGLE(""),
        PREFIX("withPrefix()"),
        FROM_KEY("fromKey()"),
        RANGE("range(end)");

        private final String option;

        Shape(String option) {
            this.option = option;
        }
    }

    private final Shape shape;
    private final ByteString end;
    private final Consistency consistency;
    private final RangeRequest template;

    private GetOptions(Shape shape, ByteString end, Consistency consistency, RangeRequest template) {
        this.shape = shape;
        this.end = end;
        this.consistency = consistency;
        this.template = template;
    }

    /** Reads all keys that have the given key as a prefix. */
    public GetOptions withPrefix() {
        return with(Shape.PREFIX, ByteString.EMPTY);
    }

    /** Reads the given key and all keys after it. */
    public GetOptions fromKey() {
        return with(Shape.FROM_KEY, ByteString.EMPTY);
    }

    /** Reads from the given key up to {@code end}, which is excluded. */
    public GetOptions range(ByteString end) {
        return with(Shape.RANGE, end);
    }

    /** Reads from the given key up to {@code end}, which is excluded. */
    public GetOptions range(String end) {
        requireNonNull(end, "end");
        return range(ByteString.copyFromUtf8(end));
    }

    /** Sets how fresh the read must be. */
    public GetOptions consistency(Consistency consistency) {
        requireNonNull(consistency, "consistency");
        return new GetOptions(shape, end, consistency, template);
    }

    /** Reads the state as of this revision; 0 means the newest. */
    public GetOptions revision(long revision) {
        return with(template.toBuilder().setRevision(revision));
    }

    /** Returns at most this many keys; 0 means all. */
    public GetOptions limit(long limit) {
        return with(template.toBuilder().setLimit(limit));
    }

    /** Sets the order of the keys. The default is by key, ascending. */
    public GetOptions sort(RangeRequest.SortTarget target, RangeRequest.SortOrder order) {
        requireNonNull(target, "target");
        requireNonNull(order, "order");
        return with(template.toBuilder().setSortTarget(target).setSortOrder(order));
    }

    /** Leaves out the values and the leases. */
    public GetOptions keysOnly() {
        return with(template.toBuilder().setKeysOnly(true));
    }

    /** Only counts the keys. */
    public GetOptions countOnly() {
        return with(template.toBuilder().setCountOnly(true));
    }

    /** Selects the keys that were last changed at a revision in [min, max]; 0 means no bound on that side. */
    public GetOptions modRevisions(long min, long max) {
        return with(template.toBuilder().setMinModRevision(min).setMaxModRevision(max));
    }

    /** Selects the keys that were created at a revision in [min, max]; 0 means no bound on that side. */
    public GetOptions createRevisions(long min, long max) {
        return with(template.toBuilder().setMinCreateRevision(min).setMaxCreateRevision(max));
    }

    private GetOptions with(Shape chosen, ByteString chosenEnd) {
        if (shape != Shape.SINGLE && shape != chosen) {
            throw new IllegalStateException(
                    shape.option + " and " + chosen.option + " exclude each other: to continue a"
                            + " prefix at a key, read that key with only range(KeyRange.prefix(prefix).end())");
        }
        return new GetOptions(chosen, chosenEnd, consistency, template);
    }

    private GetOptions with(RangeRequest.Builder changed) {
        return new GetOptions(shape, end, consistency, changed.build());
    }

    /** Returns etcd's message, for {@link RawCalls#range(RangeRequest)}. */
    public RangeRequest toRequest(ByteString key) {
        KeyRange range = switch (shape) {
            case SINGLE -> KeyRange.single(key);
            case PREFIX -> KeyRange.prefix(key);
            case FROM_KEY -> KeyRange.from(key);
            case RANGE -> KeyRange.between(key, end);
        };
        RangeRequest.Builder request = template.toBuilder().setKey(range.key()).setRangeEnd(range.end());
        consistency.applyTo(request);
        return request.build();
    }
}
