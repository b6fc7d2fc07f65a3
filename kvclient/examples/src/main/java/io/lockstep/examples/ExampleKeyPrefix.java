package io.lockstep.examples;

import com.google.protobuf.ByteString;
import io.lockstep.client.ClientException;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.util.concurrent.ThreadLocalRandom;

/** The keys of one run of an example, under a prefix that no other run uses. */
record ExampleKeyPrefix(String prefix) {
    static ExampleKeyPrefix fresh(String example) {
        return new ExampleKeyPrefix("example/" + example + "/"
                + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "/");
    }

    ByteString all() {
        return ByteString.copyFromUtf8(prefix);
    }

    ByteString key(String name) {
        return ByteString.copyFromUtf8(prefix + name);
    }

    /**
     * Deletes the run's keys and waits for the result, because closing the client would cancel the deletion.
     *
     * @throws ClientException if the keys may still exist
     */
    void removeAll(KvClient client) {
        client.keys().delete(KeyRange.prefix(all()));
    }

    static ByteString number(long value) {
        return ByteString.copyFromUtf8(Long.toString(value));
    }

    static long number(ByteString value) {
        return Long.parseLong(value.toStringUtf8());
    }
}
