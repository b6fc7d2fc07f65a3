package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import com.google.protobuf.ByteString;
import io.lockstep.api.Compare.CompareResult;
import io.lockstep.api.Compare.CompareTarget;
import io.lockstep.client.internal.backend.KeyPrefix;
import io.lockstep.client.internal.call.ValueEncoder;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A condition of a transaction: {@code Compare.value(key).equalTo(v)}, {@code Compare.version(key).greaterThan(0)}.
 * A missing key has versions and revisions of 0, and every comparison of its value is false.
 */
@CheckReturnValue
public final class Compare {
    /** The comparisons, all of which must hold. Only the condition of a lock has more than one. */
    private final List<io.lockstep.api.Compare> messages;

    /** Whether the key already includes its prefix, so that no keyspace may add one. */
    private final boolean whole;

    private Compare(io.lockstep.api.Compare message) {
        this(List.of(message), false);
    }

    private Compare(List<io.lockstep.api.Compare> messages, boolean whole) {
        this.messages = messages;
        this.whole = whole;
    }

    /** Compares the key's value. Every such condition is false if the key does not exist. */
    public static OfValue value(ByteString key) {
        requireNonNull(key, "key");
        return new OfValue(key);
    }

    /** Compares the key's value. Every such condition is false if the key does not exist. */
    public static OfValue value(String key) {
        requireNonNull(key, "key");
        return value(ByteString.copyFromUtf8(key));
    }

    /** Compares how often the key was written since it was created. The count is 0 for a missing key. */
    public static OfNumber version(ByteString key) {
        requireNonNull(key, "key");
        return new OfNumber(key, CompareTarget.VERSION);
    }

    /** Compares how often the key was written since it was created. The count is 0 for a missing key. */
    public static OfNumber version(String key) {
        requireNonNull(key, "key");
        return version(ByteString.copyFromUtf8(key));
    }

    /** Compares the revision that created the key. That is 0 for a missing key. */
    public static OfNumber createRevision(ByteString key) {
        requireNonNull(key, "key");
        return new OfNumber(key, CompareTarget.CREATE);
    }

    /** Compares the revision that created the key. That is 0 for a missing key. */
    public static OfNumber createRevision(String key) {
        requireNonNull(key, "key");
        return createRevision(ByteString.copyFromUtf8(key));
    }

    /** Compares the revision that last changed the key. That is 0 for a missing key. */
    public static OfNumber modRevision(ByteString key) {
        requireNonNull(key, "key");
        return new OfNumber(key, CompareTarget.MOD);
    }

    /** Compares the revision that last changed the key. That is 0 for a missing key. */
    public static OfNumber modRevision(String key) {
        requireNonNull(key, "key");
        return modRevision(ByteString.copyFromUtf8(key));
    }

    /** Compares the id of the lease that the key is attached to. That is 0 without a lease. */
    public static OfNumber lease(ByteString key) {
        requireNonNull(key, "key");
        return new OfNumber(key, CompareTarget.LEASE);
    }

    /** Compares the id of the lease that the key is attached to. That is 0 without a lease. */
    public static OfNumber lease(String key) {
        requireNonNull(key, "key");
        return lease(ByteString.copyFromUtf8(key));
    }

    /** Holds if the key does not exist. */
    public static Compare missing(ByteString key) {
        return createRevision(key).equalTo(0);
    }

    /** Holds if the key does not exist. */
    public static Compare missing(String key) {
        requireNonNull(key, "key");
        return missing(ByteString.copyFromUtf8(key));
    }

    /** Holds if the key exists. */
    public static Compare exists(ByteString key) {
        return createRevision(key).greaterThan(0);
    }

    /** Holds if the key exists. */
    public static Compare exists(String key) {
        requireNonNull(key, "key");
        return exists(ByteString.copyFromUtf8(key));
    }

    /**
     * Applies the condition to every key that starts with the condition's key. If no such key exists, the condition is
     * evaluated as for a missing key.
     */
    public Compare forPrefix() {
        KeyRange range = KeyRange.prefix(messages.get(0).getKey());
        return with(message -> message.setKey(range.key()).setRangeEnd(range.end()));
    }

    /** Applies the condition to every key from the condition's key up to {@code end}, which is excluded. */
    public Compare forRange(ByteString end) {
        requireNonNull(end, "end");
        return with(message -> message.setRangeEnd(end));
    }

    /** Applies the condition to every key from the condition's key up to {@code end}, which is excluded. */
    public Compare forRange(String end) {
        requireNonNull(end, "end");
        return forRange(ByteString.copyFromUtf8(end));
    }

    private Compare with(UnaryOperator<io.lockstep.api.Compare.Builder> change) {
        return new Compare(
                messages.stream()
                        .map(message -> change.apply(message.toBuilder()).build())
                        .toList(),
                whole);
    }

    /** Returns one condition for all of these, marked so that no keyspace adds its prefix to their keys. */
    static Compare whole(Compare... all) {
        return new Compare(
                Stream.of(all).flatMap(each -> each.messages.stream()).toList(), true);
    }

    /** Returns the condition with this prefix added to its key. No keyspace adds a further prefix. */
    Compare in(KeyPrefix prefix) {
        return new Compare(toMessages(prefix), true);
    }

    List<io.lockstep.api.Compare> toMessages(KeyPrefix prefix) {
        return whole ? messages : messages.stream().map(prefix::addTo).toList();
    }

    /** Names what is compared, but not with what, like {@code value of jobs/1}. */
    @Override
    public String toString() {
        return messages.stream()
                .map(each -> name(each.getTarget()) + " of " + Op.describe(each.getKey(), each.getRangeEnd()))
                .collect(Collectors.joining(" and "));
    }

    private static String name(CompareTarget target) {
        return switch (target) {
            case CREATE -> "createRevision";
            case MOD -> "modRevision";
            case VALUE, VERSION, LEASE, UNRECOGNIZED -> target.name().toLowerCase(Locale.ROOT);
        };
    }

    /** The left side of a comparison of values. The order is that of unsigned bytes. */
    public static final class OfValue {
        private final ByteString key;

        private OfValue(ByteString key) {
            this.key = key;
        }

        /** Holds if the value has these bytes. */
        public Compare equalTo(ByteString value) {
            requireNonNull(value, "value");
            return is(CompareResult.EQUAL, value);
        }

        /** Holds if the value is this text. */
        public Compare equalTo(String value) {
            requireNonNull(value, "value");
            return equalTo(ByteString.copyFromUtf8(value));
        }

        /**
         * Holds if the value has the bytes that the codec returns. If equal values can have different bytes, as in the
         * JSON of a set, compare the key's {@link Compare#modRevision(String) modRevision} instead.
         */
        public <V> Compare equalTo(V value, Codec<V> codec) {
            return equalTo(ValueEncoder.encode(codec, key, value));
        }

        /** Holds if the key exists and has another value. */
        public Compare notEqualTo(ByteString value) {
            requireNonNull(value, "value");
            return is(CompareResult.NOT_EQUAL, value);
        }

        /** Holds if the key exists and has another value. */
        public Compare notEqualTo(String value) {
            requireNonNull(value, "value");
            return notEqualTo(ByteString.copyFromUtf8(value));
        }

        /** Holds if the key exists and has other bytes than the codec returns. */
        public <V> Compare notEqualTo(V value, Codec<V> codec) {
            return notEqualTo(ValueEncoder.encode(codec, key, value));
        }

        /** Holds if the key's value sorts before this one. */
        public Compare lessThan(ByteString value) {
            requireNonNull(value, "value");
            return is(CompareResult.LESS, value);
        }

        /** Holds if the key's value sorts before this one. */
        public Compare lessThan(String value) {
            requireNonNull(value, "value");
            return lessThan(ByteString.copyFromUtf8(value));
        }

        /** Holds if the key's value sorts after this one. */
        public Compare greaterThan(ByteString value) {
            requireNonNull(value, "value");
            return is(CompareResult.GREATER, value);
        }

        /** Holds if the key's value sorts after this one. */
        public Compare greaterThan(String value) {
            requireNonNull(value, "value");
            return greaterThan(ByteString.copyFromUtf8(value));
        }

        private Compare is(CompareResult result, ByteString value) {
            return new Compare(io.lockstep.api.Compare.newBuilder()
                    .setTarget(CompareTarget.VALUE)
                    .setKey(key)
                    .setResult(result)
                    .setValue(value)
                    .build());
        }
    }

    /** The left side of a comparison of a version, a revision or a lease id. */
    public static final class OfNumber {
        private final ByteString key;
        private final CompareTarget target;

        private OfNumber(ByteString key, CompareTarget target) {
            this.key = key;
            this.target = target;
        }

        /** Holds if the key has this number. */
        public Compare equalTo(long number) {
            return is(CompareResult.EQUAL, number);
        }

        /** Holds if the key has another number. */
        public Compare notEqualTo(long number) {
            return is(CompareResult.NOT_EQUAL, number);
        }

        /** Holds if the key's number is smaller. */
        public Compare lessThan(long number) {
            return is(CompareResult.LESS, number);
        }

        /** Holds if the key's number is larger. */
        public Compare greaterThan(long number) {
            return is(CompareResult.GREATER, number);
        }

        private Compare is(CompareResult result, long number) {
            io.lockstep.api.Compare.Builder compare = io.lockstep.api.Compare.newBuilder()
                    .setTarget(target)
                    .setKey(key)
                    .setResult(result);
            switch (target) {
                case VERSION -> compare.setVersion(number);
                case CREATE -> compare.setCreateRevision(number);
                case MOD -> compare.setModRevision(number);
                case LEASE -> compare.setLease(number);
                case VALUE, UNRECOGNIZED -> throw new AssertionError(target);
            }
            return new Compare(compare.build());
        }
    }
}
