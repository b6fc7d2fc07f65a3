package io.lockstep.jepsen.timeline;

import com.google.protobuf.ByteString;

/** The keys that a request names. As in etcd, an empty end means one key, and a zero byte means no end. */
public record KeyRange(Bytes key, Bytes end) {
    private static final String NO_END = "\0";

    /** Stands for the keys of a request that could not be decoded. */
    static final KeyRange ALL = of(ByteString.copyFromUtf8(NO_END), ByteString.copyFromUtf8(NO_END));

    static KeyRange of(ByteString key, ByteString end) {
        return new KeyRange(Bytes.of(key), Bytes.of(end));
    }

    static KeyRange of(ByteString key) {
        return of(key, ByteString.EMPTY);
    }

    boolean isOneKey() {
        return end.size() == 0;
    }

    boolean contains(Bytes other) {
        if (isOneKey()) {
            return key.equals(other);
        }
        return key.start().compareTo(other.start()) <= 0
                && (end.start().equals(NO_END) || other.start().compareTo(end.start()) < 0);
    }

    boolean overlaps(KeyRange other) {
        return contains(other.key) || other.contains(key);
    }

    String quoted() {
        if (isOneKey()) {
            return key.quoted();
        }
        return equals(ALL) ? "all keys" : (isPrefix() ? "the prefix " : "the keys from ") + key.quoted();
    }

    private boolean isPrefix() {
        int last = key.start().length() - 1;
        return last >= 0
                && end.start()
                        .equals(key.start().substring(0, last)
                                + (char) (key.start().charAt(last) + 1));
    }
}
