package io.lockstep.bench.crowd;

import io.lockstep.api.mvcc.KeyValue;

/** Checks that a watcher gets each version of one key once, and in order. */
final class EventSequence {
    private long revision;
    private long version;
    private long missed;
    private long repeated;

    void add(KeyValue event) {
        if (event.getVersion() <= version) {
            repeated++;
            return;
        }
        missed += event.getVersion() - version - 1;
        version = event.getVersion();
        revision = event.getModRevision();
    }

    /** Returns the revision of the last event, or 0. */
    long revision() {
        return revision;
    }

    long missed() {
        return missed;
    }

    long repeated() {
        return repeated;
    }
}
