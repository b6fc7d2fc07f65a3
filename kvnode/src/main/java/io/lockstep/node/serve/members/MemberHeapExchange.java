package io.lockstep.node.serve.members;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.proto.log.MemberRecord;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Learns the {@link MemberHeaps}. A heap changes only with a restart. So after its start, a member sends its size to
 * each other one until that answers with its own. The sizes are saved, because a member that is down must later hold
 * what was added meanwhile. Members of releases up to 0.6.0 report nothing, and limit only their own calls.
 *
 * <p>The clock thread ticks, and event loops bring questions and answers. They share the lock.
 */
public final class MemberHeapExchange {
    public static final String KIND = "heap";

    private static final Duration ROUND = Duration.ofSeconds(2);
    private static final Pattern SILENT_RELEASES = Pattern.compile("0\\.[1-6]\\..*");

    private final long selfId;
    private final MemberMemory own;
    private final PeerMessenger messenger;
    private final MemberHeapFile file;

    private final Map<Long, MemberMemory> reported;
    /** The members that have confirmed this process's size. */
    private final Set<Long> informed = new HashSet<>();

    private List<MemberRecord> members = List.of();
    private boolean unsaved;
    private OptionalLong askedNanos = OptionalLong.empty();

    /** Written under the lock, read by the threads that admit calls. */
    private volatile MemberHeaps heaps;

    public MemberHeapExchange(long selfId, MemberMemory own, PeerMessenger messenger, MemberHeapFile file) {
        this.selfId = selfId;
        this.own = own;
        this.messenger = messenger;
        this.file = file;
        this.reported = file.read();
        this.heaps = collect();
    }

    public MemberHeaps heaps() {
        return heaps;
    }

    /** Notes another member's size, and answers with this member's. */
    public CompletableFuture<ByteString> answer(long fromMemberId, ByteString size) {
        note(fromMemberId, size);
        return CompletableFuture.completedFuture(own.encode());
    }

    public void onTick(long nowNanos, List<MemberRecord> current) {
        update(current);
        for (long member : due(nowNanos)) {
            messenger
                    .call(member, KIND, own.encode(), ROUND.multipliedBy(5))
                    .thenAccept(size -> onAnswer(member, size));
        }
    }

    private synchronized void update(List<MemberRecord> current) {
        if (!current.equals(members)) {
            Set<Long> gone = new HashSet<>();
            members.forEach(member -> gone.add(member.getMemberId()));
            current.forEach(member -> gone.remove(member.getMemberId()));
            unsaved |= reported.keySet().removeAll(gone);
            informed.removeAll(gone);
            members = current;
            heaps = collect();
        }
        unsaved = unsaved && !file.tryWrite(Map.copyOf(reported));
    }

    private synchronized List<Long> due(long nowNanos) {
        if (askedNanos.isPresent() && nowNanos - askedNanos.getAsLong() < ROUND.toNanos()) {
            return List.of();
        }
        askedNanos = OptionalLong.of(nowNanos);
        return reportingPeers()
                .map(MemberRecord::getMemberId)
                .filter(id -> !informed.contains(id))
                .toList();
    }

    private synchronized void onAnswer(long member, ByteString size) {
        note(member, size);
        informed.add(member);
    }

    private synchronized void note(long member, ByteString size) {
        MemberMemory.decode(size).ifPresent(memory -> {
            unsaved |= !memory.equals(reported.put(member, memory));
            heaps = collect();
        });
    }

    private Stream<MemberRecord> reportingPeers() {
        return MembershipQuorumChecks.staying(members)
                .filter(member -> member.getMemberId() != selfId)
                .filter(member ->
                        !SILENT_RELEASES.matcher(member.getProductVersion()).matches());
    }

    private MemberHeaps collect() {
        return new MemberHeaps(
                own.reportedBy(nameOf(selfId)),
                reportingPeers().map(member -> heapOf(member.getMemberId())).toList());
    }

    private MemberHeaps.Heap heapOf(long id) {
        MemberMemory memory = reported.get(id);
        return memory == null ? MemberHeaps.Heap.assumed(nameOf(id)) : memory.reportedBy(nameOf(id));
    }

    private String nameOf(long id) {
        return members.stream()
                .filter(member ->
                        member.getMemberId() == id && !member.getName().isEmpty())
                .map(MemberRecord::getName)
                .findAny()
                .orElse(Long.toHexString(id));
    }
}
