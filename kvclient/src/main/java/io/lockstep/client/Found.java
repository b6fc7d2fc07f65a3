package io.lockstep.client;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.internal.once.IdempotencyKeyPrefixes;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The result of a read.
 *
 * @param keyValues the keys in the requested order, by default ascending
 * @param count how many keys matched, including keys that a limit left out
 * @param served how the read was served and how stale it may be. To miss no change, start a watch at the revision after
 *     {@link Served#revision}
 */
public record Found(List<KeyValue> keyValues, long count, Served served) implements Iterable<KeyValue> {
    public Found {
        keyValues = List.copyOf(keyValues);
    }

    /** Converts the response to a read. */
    public static Found of(RangeResponse response) {
        return of(response, response.getHeader());
    }

    static Found of(RangeResponse response, ResponseHeader header) {
        List<KeyValue> shown = response.getKvsList().stream()
                .filter(each -> !IdempotencyKeyPrefixes.isIdempotencyKey(each.getKey()))
                .map(KeyValue::of)
                .toList();
        return new Found(shown, response.getCount() - (response.getKvsCount() - shown.size()), Served.of(header));
    }

    /** Returns the first key, which is the only one unless a range was read. It is empty if nothing was found. */
    public Optional<KeyValue> first() {
        return keyValues.stream().findFirst();
    }

    @Override
    public Iterator<KeyValue> iterator() {
        return keyValues.iterator();
    }
}
