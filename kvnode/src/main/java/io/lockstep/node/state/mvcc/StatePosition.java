package io.lockstep.node.state.mvcc;

/**
 * How much of the log a state contains.
 *
 * @param index the index of the last entry that is completely applied
 * @param term the term of that entry
 * @param begunIndex the index of the last entry that is at least partly applied. It is {@code index + 1} while a long
 *     entry is written in several batches
 */
public record StatePosition(long index, long term, long begunIndex) {}
