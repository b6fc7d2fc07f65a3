package io.lockstep.node.raft.log;

/** The same guarantees hold for a log that has moved to segments with its first append. */
class GuardedSegmentsTest extends GuardedLogStorageTest {
    GuardedSegmentsTest() {
        allowsSegments = true;
    }
}
