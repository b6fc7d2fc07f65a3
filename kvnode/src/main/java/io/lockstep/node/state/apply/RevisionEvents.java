package io.lockstep.node.state.apply;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.lockstep.api.mvcc.Event;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.PlacedChanges;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Reads the events of a revision that a standby site has received from the site that it follows.
 *
 * <p>Always use this class instead of {@code getEventsList}. In a large entry, {@link LogEntryDecoder} parses only the
 * first event and leaves the others encoded, so {@code getEventsList} would return only the first event. The lists that
 * this class returns parse an encoded event each time that it is accessed.
 */
public final class RevisionEvents {
    private RevisionEvents() {}

    public static List<Event> of(Follow revision) {
        return join(revision.getEventsList(), revision.getUnknownFields().getField(Follow.EVENTS_FIELD_NUMBER));
    }

    public static List<Event> of(PlacedChanges revision) {
        return join(revision.getEventsList(), revision.getUnknownFields().getField(PlacedChanges.EVENTS_FIELD_NUMBER));
    }

    private static List<Event> join(List<Event> parsed, UnknownFieldSet.Field rest) {
        List<ByteString> encoded = rest.getLengthDelimitedList();
        return encoded.isEmpty()
                ? parsed
                : view(
                        parsed.size() + encoded.size(),
                        i -> i < parsed.size() ? parsed.get(i) : parse(encoded.get(i - parsed.size())));
    }

    private static Event parse(ByteString encoded) {
        try {
            return Event.parseFrom(encoded);
        } catch (InvalidProtocolBufferException e) {
            throw new ApplyException("the entry does not parse", e);
        }
    }

    /**
     * Keeps only the last event of each key. With nested transactions etcd may change a key twice in one revision, but
     * Lockstep stores one version per revision. A set of all keys would be too large, so only keys with equal hashes are
     * compared.
     */
    public static List<Event> lastOfEachKey(List<Event> events) {
        if (events.size() <= 1) {
            return events;
        }
        int[] hashes = new int[events.size()];
        Arrays.setAll(
                hashes,
                i -> Hashing.murmur3_32_fixed()
                        .hashBytes(events.get(i).getKv().getKey().toByteArray())
                        .asInt());
        int[] repeated = repeatedIn(hashes);
        Set<ByteString> seen = new LinkedHashSet<>();
        BitSet isLast = new BitSet();
        for (int i = hashes.length - 1; i >= 0; i--) {
            isLast.set(
                    i,
                    Arrays.binarySearch(repeated, hashes[i]) < 0
                            || seen.add(events.get(i).getKv().getKey()));
        }
        int[] kept = isLast.stream().toArray();
        return view(kept.length, i -> events.get(kept[i]));
    }

    /** Returns the numbers that occur more than once, sorted. */
    private static int[] repeatedIn(int[] numbers) {
        int[] sorted = numbers.clone();
        Arrays.sort(sorted);
        return IntStream.range(1, sorted.length)
                .filter(i -> sorted[i] == sorted[i - 1])
                .map(i -> sorted[i])
                .toArray();
    }

    private static List<Event> view(int size, IntFunction<Event> events) {
        return new AbstractList<>() {
            @Override
            public Event get(int index) {
                return events.apply(index);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}
