package io.lockstep.examples;

import io.lockstep.client.Codec;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A shopping cart that can be merged. For each item, it counts how often the item was put in or taken out, so an odd
 * count means that the item is in the cart. A merge keeps the higher count of each item.
 *
 * <p>So a removed item stays removed: its count is higher than in any older copy of the cart. Merging the same carts
 * again, or in another order, changes nothing.
 */
public record MergeableCart(SortedMap<String, Integer> changes) {
    public static final MergeableCart EMPTY = new MergeableCart(new TreeMap<>());

    /** Stores a cart as text, such as {@code eggs=1 milk=2}. Equal carts have equal texts. */
    public static final Codec<MergeableCart> CODEC = Codec.ofText(MergeableCart::text, MergeableCart::parse);

    public MergeableCart {
        changes = Collections.unmodifiableSortedMap(new TreeMap<>(changes));
    }

    /** @param item a word without spaces */
    public MergeableCart with(String item) {
        return has(item) ? this : changed(item);
    }

    public MergeableCart without(String item) {
        return has(item) ? changed(item) : this;
    }

    public MergeableCart merge(MergeableCart other) {
        SortedMap<String, Integer> merged = new TreeMap<>(changes);
        other.changes.forEach((item, count) -> merged.merge(item, count, Math::max));
        return new MergeableCart(merged);
    }

    public List<String> items() {
        return changes.keySet().stream().filter(this::has).toList();
    }

    private boolean has(String item) {
        return changes.getOrDefault(item, 0) % 2 == 1;
    }

    private MergeableCart changed(String item) {
        SortedMap<String, Integer> changed = new TreeMap<>(changes);
        changed.merge(item, 1, Integer::sum);
        return new MergeableCart(changed);
    }

    private String text() {
        return changes.entrySet().stream()
                .map(item -> item.getKey() + "=" + item.getValue())
                .collect(Collectors.joining(" "));
    }

    private static MergeableCart parse(String text) {
        SortedMap<String, Integer> changes = new TreeMap<>();
        for (String item : text.isEmpty() ? List.<String>of() : List.of(text.split(" "))) {
            int equals = item.lastIndexOf('=');
            changes.put(item.substring(0, equals), Integer.valueOf(item.substring(equals + 1)));
        }
        return new MergeableCart(changes);
    }
}
