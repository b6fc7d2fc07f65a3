package io.lockstep.proto.fault;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Says which links between the nodes of a cluster are cut or slow. Nodes are numbered from 0, and a fault affects both
 * directions of its link. Faults add up: a cut link stays cut, and a slow link has the delay that it was given last.
 *
 * @param size the number of nodes
 * @param delays how long each slow link holds a message back
 */
public record LinkFaults(int size, Set<Link> cuts, Map<Link, Duration> delays) {
    public static final Duration MIN_DELAY = Duration.ofMillis(1);

    /** Far more than the nodes wait for each other, so a longer delay would show nothing new. */
    public static final Duration MAX_DELAY = Duration.ofSeconds(10);

    /** The link between two nodes. */
    public record Link(int lower, int higher) {
        static Link between(int one, int other) {
            return new Link(Math.min(one, other), Math.max(one, other));
        }
    }

    public LinkFaults {
        cuts = Set.copyOf(cuts);
        delays.values().forEach(LinkFaults::checkDelay);
        delays = new HashMap<>(delays);
        delays.keySet().removeAll(cuts);
        delays = Map.copyOf(delays);
    }

    public static LinkFaults none(int size) {
        return new LinkFaults(size, Set.of(), Map.of());
    }

    /** Returns the faults under which two nodes reach each other only if one of the sets holds both. */
    public static LinkFaults partition(int size, List<Set<Integer>> sets) {
        Set<Link> cuts = new HashSet<>();
        for (int higher = 0; higher < size; higher++) {
            for (int lower = 0; lower < higher; lower++) {
                cuts.add(new Link(lower, higher));
            }
        }
        sets.forEach(set -> cuts.removeIf(link -> set.contains(link.lower) && set.contains(link.higher)));
        return new LinkFaults(size, cuts, Map.of());
    }

    /** @throws IllegalArgumentException if no link can have this delay */
    public static void checkDelay(Duration delay) {
        if (delay.compareTo(MIN_DELAY) < 0 || delay.compareTo(MAX_DELAY) > 0) {
            throw new IllegalArgumentException("the delay is " + delay.toMillis() + "ms; it must be from "
                    + MIN_DELAY.toMillis() + "ms to " + MAX_DELAY.toSeconds() + "s");
        }
    }

    /**
     * Also cuts the links between these nodes and the others.
     *
     * @throws IllegalArgumentException if the set holds no node, or all nodes
     */
    public LinkFaults cut(Set<Integer> nodes) {
        Set<Link> more = new HashSet<>(cuts);
        more.addAll(around(nodes));
        return new LinkFaults(size, more, delays);
    }

    /** Like {@link #cut}, but makes the links slow. */
    public LinkFaults slow(Set<Integer> nodes, Duration delay) {
        Map<Link, Duration> more = new HashMap<>(delays);
        around(nodes).forEach(link -> more.put(link, delay));
        return new LinkFaults(size, cuts, more);
    }

    /** Returns these faults, with every link cut whose delay exceeds the limit. */
    public LinkFaults cuttingDelaysAbove(Duration limit) {
        Set<Link> more = new HashSet<>(cuts);
        delays.forEach((link, delay) -> {
            if (delay.compareTo(limit) > 0) {
                more.add(link);
            }
        });
        return new LinkFaults(size, more, delays);
    }

    private List<Link> around(Set<Integer> nodes) {
        List<Integer> others = nodes(node -> !nodes.contains(node));
        if (size == 1) {
            throw new IllegalArgumentException("a cluster of one node has no links to cut: use three or five nodes");
        }
        if (nodes.isEmpty() || others.isEmpty()) {
            throw new IllegalArgumentException("a cut separates the named nodes from the others, but "
                    + (nodes.isEmpty()
                            ? "none is named: name at least one"
                            : "all " + size + " are named: name fewer"));
        }
        return nodes.stream()
                .flatMap(node -> others.stream().map(other -> Link.between(node, other)))
                .toList();
    }

    public boolean isEmpty() {
        return cuts.isEmpty() && delays.isEmpty();
    }

    /** Returns the nodes that this node can't reach, in ascending order. */
    public List<Integer> cutFrom(int node) {
        return nodes(other -> cuts.contains(Link.between(node, other)));
    }

    /** Returns the nodes that this node reaches over a slow link, in ascending order. */
    public List<Integer> slowTo(int node) {
        return nodes(other -> delays.containsKey(Link.between(node, other)));
    }

    /** Returns zero unless the link between the two nodes is slow. */
    public Duration delay(int node, int other) {
        return delays.getOrDefault(Link.between(node, other), Duration.ZERO);
    }

    /** Returns the nodes that are up and reach a majority of the cluster, counting only nodes that are up. */
    public List<Integer> majority(IntPredicate isUp) {
        List<Integer> up = nodes(isUp);
        return up.stream()
                .filter(node -> up.stream()
                                .filter(other -> !cuts.contains(Link.between(node, other)))
                                .count()
                        > size / 2)
                .toList();
    }

    private List<Integer> nodes(IntPredicate wanted) {
        return IntStream.range(0, size).filter(wanted).boxed().toList();
    }
}
