package io.lockstep.bench.load;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The last modRevision seen of each key, for compare-and-set. All event loops read and write it. An outdated value only
 * makes a comparison fail, as it would for any client.
 */
final class KnownRevisions {
    private final AtomicLongArray modRevisions;

    KnownRevisions(int keyCount) {
        modRevisions = new AtomicLongArray(keyCount);
    }

    long of(int key) {
        return modRevisions.get(key);
    }

    /** Records the key's revision from the response to a compare-and-set, whose else branch reads the key. */
    void learn(int key, TxnResponse response) {
        if (response.getSucceeded()) {
            modRevisions.set(key, response.getHeader().getRevision());
        } else if (response.getResponsesCount() > 0) {
            RangeResponse range = response.getResponses(0).getResponseRange();
            modRevisions.set(key, range.getKvsCount() > 0 ? range.getKvs(0).getModRevision() : 0);
        }
    }
}
