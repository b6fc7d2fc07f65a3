package io.lockstep.node.state.apply;

/**
 * The rules of execution that depend on the feature level in use. A stored log or archive may have entries of
 * any level, which must yield the same state as in the release that wrote them.
 *
 * @param recordsStamps whether history says who made each change and when
 * @param recordsTermIds whether a store records a random id for each term, and a standby inherits shared prefixes
 * @param storesLargeValuesApart whether the state keeps large values apart from their keys
 * @param evictsByShare whether a full deduplication table evicts entries of the user who has the largest share of it
 * @param compactsInGaps whether a compaction at a skipped revision discards the history before it, or is rejected
 */
record ExecutionRules(
        boolean recordsStamps,
        boolean recordsTermIds,
        boolean storesLargeValuesApart,
        boolean evictsByShare,
        boolean compactsInGaps) {
    static ExecutionRules of(int level) {
        return new ExecutionRules(level >= 4, level >= 4, level >= 4, level >= 5, level >= 8);
    }
}
