package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.mvcc.AnswerFile.Section;

/** A collector for a large response. It spills the rows to a file, and keeps at most their offsets in memory. */
sealed interface WrittenSelection extends Selection {
    /** Returns the section of the file that holds the result. Call it after the last row has been offered. */
    Section written();

    /** Returns whether the limit left out any keys. */
    boolean more();

    /** Writes the first pairs in key order that pass the filter. */
    final class FirstByKey implements WrittenSelection {
        private final RevisionFilter filter;
        private final long limit;
        private final AnswerFile file;
        private final long from;
        private long taken;

        /**
         * @param limit the most pairs to write. One more is read, to find out whether the limit left out any
         */
        FirstByKey(RevisionFilter filter, long limit, AnswerFile file) {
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
                    LongAnswer.requirePossible(file.position() - from);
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
    final class ByNumber implements WrittenSelection {
        private final RangeOrder order;
        private final AnswerFile file;
        private final SortedPlaces places;
        private long seen;

        ByNumber(RangeOrder order, AnswerFile file) {
            this.order = order;
            this.file = file;
            this.places = new SortedPlaces(order.limit());
        }

        @Override
        public boolean wantsMore() {
            return order.readsAll() || seen <= order.limit();
        }

        @Override
        public long offer(byte[] encoded) {
            StoredKeyValue kv = StoredKeyValue.of(encoded);
            if (!order.filter().passes(kv)) {
                return 0;
            }
            seen++;
            long number = order.descending() ? -number(kv) : number(kv);
            if (!places.wants(number)) {
                return 0;
            }
            long from = file.position();
            file.addRow(encoded);
            return places.add(number, from, file.position());
        }

        private long number(StoredKeyValue kv) {
            return switch (order.target()) {
                case KEY -> seen;
                case VERSION -> kv.version();
                case CREATE -> kv.createRevision();
                case MOD -> kv.modRevision();
                case VALUE, UNRECOGNIZED ->
                    throw new IllegalArgumentException("this sort field is not a number: " + order);
            };
        }

        @Override
        public Section written() {
            file.flush();
            long from = file.position();
            places.forEach(row -> {
                file.addAgain(row);
                LongAnswer.requirePossible(file.position() - from);
            });
            return new Section(from, file.position());
        }

        @Override
        public boolean more() {
            return seen > order.limit();
        }
    }
}
