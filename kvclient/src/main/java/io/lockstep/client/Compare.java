package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare.CompareResult;
import io.lockstep.api.Compare.CompareTarget;
import io.lockstep.client.internal.keys.Prefix;

/**
 * A condition of a transaction: {@code Compare.value(key).equalTo(v)}, {@code Compare.version(key).greaterThan(0)}.
 * A missing key has versions and revisions of 0, and every comparison of its value is false.
 */
public final class Compare {
    private final io.lockstep.api.Compare message;

    /** Whether the key is the stored one, so that no keyspace adds its prefix. */
    private final boolean whole;

    private Compare(io.lockstep.api.Compare message) {
        this(message, false);
    }

    private Compare(io.lockstep.api.Compare message, boolean whole) {
        this.message = message;
        this.whole = whole;
    }

    /** The key's value; not of a missing key. */
    public static OfValue value(ByteString key) {
        return new OfValue(key);
    }

    /** The key's value; not of a missing key. */
    public static OfValue value(String key) {
        return value(ByteString.copyFromUtf8(key));
    }

    /** How often the key was written since it was created; 0: it is not there. */
    public static OfNumber version(ByteString key) {
        return new OfNumber(key, CompareTarget.VERSION);
    }

    /** How often the key was written since it was created; 0: it is not there. */
    public static OfNumber version(String key) {
        return version(ByteString.copyFromUtf8(key));
    }

    /** The revision that created the key; 0: it is not there. */
    public static OfNumber createRevision(ByteString key) {
        return new OfNumber(key, CompareTarget.CREATE);
    }

    /** The revision that created the key; 0: it is not there. */
    public static OfNumber createRevision(String key) {
        return createRevision(ByteString.copyFromUtf8(key));
    }

    /** The revision that last changed the key; 0: it is not there. */
    public static OfNumber modRevision(ByteString key) {
        return new OfNumber(key, CompareTarget.MOD);
    }

    /** The revision that last changed the key; 0: it is not there. */
    public static OfNumber modRevision(String key) {
        return modRevision(ByteString.copyFromUtf8(key));
    }

    /** The lease that the key is bound to; 0: none. */
    public static OfNumber lease(ByteString key) {
        return new OfNumber(key, CompareTarget.LEASE);
    }

    /** The lease that the key is bound to; 0: none. */
    public static OfNumber lease(String key) {
        return lease(ByteString.copyFromUtf8(key));
    }

    /** The key is not there. */
    public static Compare missing(ByteString key) {
        return createRevision(key).equalTo(0);
    }

    /** The key is not there. */
    public static Compare missing(String key) {
        return missing(ByteString.copyFromUtf8(key));
    }

    /** The key is there. */
    public static Compare exists(ByteString key) {
        return createRevision(key).greaterThan(0);
    }

    /** The key is there. */
    public static Compare exists(String key) {
        return exists(ByteString.copyFromUtf8(key));
    }

    /** The same condition for every key that begins with the given one; with none of them, for a missing key. */
    public Compare forPrefix() {
        KeyRange range = KeyRange.prefix(message.getKey());
        return new Compare(
                message.toBuilder().setKey(range.key()).setRangeEnd(range.end()).build(), whole);
    }

    /** The same condition for every key from the given one up to, and without, {@code end}. */
    public Compare forRange(ByteString end) {
        return new Compare(message.toBuilder().setRangeEnd(end).build(), whole);
    }

    /** The same condition for every key from the given one up to, and without, {@code end}. */
    public Compare forRange(String end) {
        return forRange(ByteString.copyFromUtf8(end));
    }

    /** Returns the same condition for a stored key: it means the same in every keyspace. */
    Compare whole() {
        return new Compare(message, true);
    }

    /** Returns the condition as a keyspace with this prefix means it. */
    Compare in(Prefix prefix) {
        return new Compare(toMessage(prefix), true);
    }

    io.lockstep.api.Compare toMessage(Prefix prefix) {
        return whole ? message : prefix.added(message);
    }

    /** The value is on the left side; what it is compared with comes next. Unsigned byte order. */
    public static final class OfValue {
        private final ByteString key;

        private OfValue(ByteString key) {
            this.key = key;
        }

        /** Byte by byte the same. */
        public Compare equalTo(ByteString value) {
            return is(CompareResult.EQUAL, value);
        }

        /** The same text. */
        public Compare equalTo(String value) {
            return equalTo(ByteString.copyFromUtf8(value));
        }

        /** Not the same; false for a missing key. */
        public Compare notEqualTo(ByteString value) {
            return is(CompareResult.NOT_EQUAL, value);
        }

        /** Another text; false for a missing key. */
        public Compare notEqualTo(String value) {
            return notEqualTo(ByteString.copyFromUtf8(value));
        }

        /** Before the given one. */
        public Compare lessThan(ByteString value) {
            return is(CompareResult.LESS, value);
        }

        /** Before the given one. */
        public Compare lessThan(String value) {
            return lessThan(ByteString.copyFromUtf8(value));
        }

        /** After the given one. */
        public Compare greaterThan(ByteString value) {
            return is(CompareResult.GREATER, value);
        }

        /** After the given one. */
        public Compare greaterThan(String value) {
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

    /** A version, revision or lease is on the left side; what it is compared with comes next. */
    public static final class OfNumber {
        private final ByteString key;
        private final CompareTarget target;

        private OfNumber(ByteString key, CompareTarget target) {
            this.key = key;
            this.target = target;
        }

        /** The same number. */
        public Compare equalTo(long number) {
            return is(CompareResult.EQUAL, number);
        }

        /** Another number. */
        public Compare notEqualTo(long number) {
            return is(CompareResult.NOT_EQUAL, number);
        }

        /** A smaller number than the given one. */
        public Compare lessThan(long number) {
            return is(CompareResult.LESS, number);
        }

        /** A larger number than the given one. */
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
