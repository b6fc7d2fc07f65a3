package io.lockstep.node.archive.write;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.node.serve.read.ReadBarrier;
import io.lockstep.node.state.apply.LogEntryDecoder;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.archive.LogPosition;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.TimelineLists;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The member whose log and state are archived.
 *
 * @param scratch a folder on the disk of the state, which the node empties at its start
 */
public record ArchiveSource(
        long clusterId,
        long memberId,
        ReplicatedState state,
        RaftGroup group,
        ReadBarrier gate,
        Path scratch,
        MaintenanceClock clock) {
    private static final long CONFIRMATION_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Returns the term in which this member leads; 0 if it does not. */
    long leadingTerm() {
        RaftLeadership now = group.leadership();
        return now.self() ? now.term() : 0;
    }

    boolean knowsLeader() {
        return group.leadership().isKnown();
    }

    List<Long> timelines() {
        return state.site().getTimelinesList().stream().map(Timeline::getId).toList();
    }

    long timeline() {
        return TimelineLists.newestId(state.site().getTimelinesList());
    }

    /**
     * Confirms with a majority that this member leads in the term, and returns a time; empty if that fails. Every write
     * that was acknowledged before that time is applied here (invariant A2), and no later leader was elected before it.
     */
    OptionalLong confirmLeadership(long term) {
        long millis = clock.wallMillis();
        boolean isConfirmed = gate.awaitCluster(Deadlines.after(CONFIRMATION_NANOS))
                .handle((index, failure) -> failure == null)
                .completeOnTimeout(false, 2 * CONFIRMATION_NANOS, TimeUnit.NANOSECONDS)
                .join();
        return isConfirmed && leadingTerm() == term ? OptionalLong.of(millis) : OptionalLong.empty();
    }

    /** Returns the time of the newest applied entry. Every write that was acknowledged before it is applied too. */
    OptionalLong appliedMillis() {
        return entry(state.appliedIndex()).stream()
                .mapToLong(ArchiveSource::millisOf)
                .findAny();
    }

    /** Returns an entry; empty if the log does not have it. The data of Raft's own entries is empty. */
    Optional<ArchivedEntry> entry(long index) {
        Thread.interrupted(); // a store's client may time its calls out by interrupts
        return group.log()
                .flatMap(log -> log.entry(index))
                .map(entry -> ArchivedEntry.newBuilder()
                        .setIndex(index)
                        .setTerm(entry.term())
                        .setData(entry.data())
                        .build());
    }

    long bytesAfter(long index) {
        return group.log().map(log -> log.bytesAfter(index)).orElse(0L);
    }

    static LogPosition positionOf(ArchivedEntry entry) {
        byte[] hash = Hashing.sha256()
                .hashBytes(entry.getData().asReadOnlyByteBuffer())
                .asBytes();
        return LogPosition.newBuilder()
                .setIndex(entry.getIndex())
                .setTerm(entry.getTerm())
                .setSha256(ByteString.copyFrom(hash))
                .build();
    }

    static long millisOf(ArchivedEntry entry) {
        return LogEntryDecoder.timeMillis(entry.getData());
    }
}
