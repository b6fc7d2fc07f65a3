package io.lockstep.jepsen.participant;

import java.util.List;

/**
 * Everything that one watch received, in order.
 *
 * @param dueTo the revision up to which the watch must have received all events; 0 if it was closed early
 */
record WatchRecord(String name, WatchSpec spec, long dueTo, List<WatchMessage> told) {
    WatchRecord {
        told = List.copyOf(told);
    }
}
