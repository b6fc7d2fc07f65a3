package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.mvcc.KeyValueOrder.Candidate;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/** Collects the result of a range request from a scan in key order, keeping no more pairs than it needs. */
interface RangeResultCollector {
    boolean wantsMore();

    /** Offers the next pair. Returns by how many bytes the result grew; negative if a larger pair was dropped. */
    long offer(byte[] encoded);

    /** A collector that keeps its pairs in memory. */
    sealed interface InMemory extends RangeResultCollector {
        List<byte[]> selected();
    }

    /** Selects the first pairs in key order that pass the filter. */
    final class FirstByKey implements InMemory {
        private final RevisionFilter filter;
        private final long atMost;
        private final List<byte[]> taken = new ArrayList<>();

        FirstByKey(RevisionFilter filter, long atMost) {
            this.filter = filter;
            this.atMost = atMost;
        }

        @Override
        public boolean wantsMore() {
            return taken.size() < atMost;
        }

        @Override
        public long offer(byte[] encoded) {
            if (!filter.passesAll() && !filter.passes(StoredKeyValue.of(encoded))) {
                return 0;
            }
            taken.add(encoded);
            return ResponseMemoryBudget.PAIR_BYTES + encoded.length;
        }

        @Override
        public List<byte[]> selected() {
            return taken;
        }
    }

    /**
     * Selects the pairs that pass the filter and come first in a sort order. Unless the request reads the whole range,
     * only the first pairs in key order are sorted.
     */
    final class SmallestByOrder implements InMemory {
        private final RevisionFilter filter;
        private final KeyValueOrder order;
        private final boolean readsAll;
        private final long atMost;
        private final PriorityQueue<Candidate> largestFirst;
        private long place;

        SmallestByOrder(RevisionFilter filter, KeyValueOrder order, boolean readsAll, long atMost) {
            this.filter = filter;
            this.order = order;
            this.readsAll = readsAll;
            this.atMost = atMost;
            this.largestFirst = new PriorityQueue<>(order.reversed());
        }

        @Override
        public boolean wantsMore() {
            return readsAll || place < atMost;
        }

        @Override
        public long offer(byte[] encoded) {
            StoredKeyValue kv = StoredKeyValue.of(encoded);
            if (!filter.passes(kv)) {
                return 0;
            }
            largestFirst.add(new Candidate(place++, kv));
            return largestFirst.size() > atMost
                    ? encoded.length - largestFirst.remove().kv().sizeBytes()
                    : ResponseMemoryBudget.PAIR_BYTES + encoded.length;
        }

        @Override
        public List<byte[]> selected() {
            return largestFirst.stream()
                    .sorted(order)
                    .map(c -> c.kv().encoded())
                    .toList();
        }
    }
}
