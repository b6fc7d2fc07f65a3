package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.mvcc.ResponseSpillFile.Section;

/** A collector for a large response. It spills the rows to a file, and keeps at most their offsets in memory. */
sealed interface SpillingResultCollector extends RangeResultCollector {
    /** Returns the section of the file that holds the result. Call it after the last row has been offered. */
    Section written();

    /** Returns whether the limit left out any keys. */
    boolean more();

    /** Writes the first pairs in key order that pass the filter. */
    final class FirstByKey implements SpillingResultCollector {
        private final RevisionFilter filter;
        private final long limit;
        private final ResponseSpillFile file;
        private final long from;
        private long taken;

        /**
         * @param limit the most pairs to write. One more is read, to find out whether the limit left out any
         */
        FirstByKey(RevisionFilter filter, long limit, ResponseSpillFile file) {
            this.filter = filter;
            this.limit = limit;
            this.file = file;
            this.from = file.position();
        }

        @Override
        public boolean wantsMore() {
            return taken <= limit;
        }

        @Override
        public long offer(byte[] encoded) {
            if (filter.passesAll() || filter.passes(StoredKeyValue.of(encoded))) {
                if (taken < limit) {
                    file.addRow(encoded);
                    SpilledResponse.requirePossible(file.position() - from);
                }
                taken++;
            }
            return 0;
        }

        @Override
        public Section written() {
            return new Section(from, file.position());
        }

        @Override
        public boolean more() {
            return taken > limit;
        }
    }

    /** Sorts by a number such as the version. It writes the rows in key order first, and then again in sorted order. */
    final class ByNumber implements SpillingResultCollector {
        private final RangeSortAndLimit sortAndLimit;
        private final ResponseSpillFile file;
        private final RowOffsetSorter sorter;
        private long seen;

        ByNumber(RangeSortAndLimit sortAndLimit, ResponseSpillFile file) {
            this.sortAndLimit = sortAndLimit;
            this.file = file;
            this.sorter = new RowOffsetSorter(sortAndLimit.limit());
        }

        @Override
        public boolean wantsMore() {
            return sortAndLimit.readsAll() || seen <= sortAndLimit.limit();
        }

        @Override
        public long offer(byte[] encoded) {
            StoredKeyValue kv = StoredKeyValue.of(encoded);
            if (!sortAndLimit.filter().passes(kv)) {
                return 0;
            }
            seen++;
            long number = sortAndLimit.descending() ? -number(kv) : number(kv);
            if (!sorter.wants(number)) {
                return 0;
            }
            long from = file.position();
            file.addRow(encoded);
            return sorter.add(number, from, file.position());
        }

        private long number(StoredKeyValue kv) {
            return switch (sortAndLimit.target()) {
                case KEY -> seen;
                case VERSION -> kv.version();
                case CREATE -> kv.createRevision();
                case MOD -> kv.modRevision();
                case VALUE, UNRECOGNIZED ->
                    throw new IllegalArgumentException("this sort field is not a number: " + sortAndLimit);
            };
        }

        @Override
        public Section written() {
            file.flush();
            long from = file.position();
            sorter.forEach(row -> {
                file.addAgain(row);
                SpilledResponse.requirePossible(file.position() - from);
            });
            return new Section(from, file.position());
        }

        @Override
        public boolean more() {
            return seen > sortAndLimit.limit();
        }
    }
}
