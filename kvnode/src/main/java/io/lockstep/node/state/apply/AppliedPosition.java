package io.lockstep.node.state.apply;

/**
 * How much of the log a state contains.
 *
 * @param index the last entry that the state contains completely
 * @param term the term of that entry
 * @param partialIndex the next entry, if the state contains its first commands: an entry whose changes exceed a batch
 *     is written in pieces
 * @param partialCommands how many of its commands the state contains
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
