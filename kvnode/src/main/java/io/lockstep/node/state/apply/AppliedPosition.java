package io.lockstep.node.state.apply;

/**
 * Says how much of the Raft log has been applied to a state. A state may end in the middle of an entry, because an
 * entry whose changes do not fit into one batch is written to the database in several parts.
 *
 * @param index the index of the last entry that is completely applied
 * @param term the term of that entry
 * @param partialIndex the index of the next entry, if only its first commands are applied
 * @param partialCommands how many commands of that next entry are applied
 */
record AppliedPosition(long index, long term, long partialIndex, int partialCommands) {
    static final AppliedPosition NOTHING = new AppliedPosition(0, 0, 0, 0);

    static AppliedPosition after(long index, long term) {
        return new AppliedPosition(index, term, 0, 0);
    }

    AppliedPosition within(long entryIndex, int commands) {
        return new AppliedPosition(index, term, entryIndex, commands);
    }

    /** The last entry of which the state contains anything. */
    long begunIndex() {
        return partialCommands == 0 ? index : partialIndex;
    }

    /** How many commands of this entry the state contains already. */
    int commandsOf(long entryIndex) {
        return entryIndex == partialIndex ? partialCommands : 0;
    }
}
