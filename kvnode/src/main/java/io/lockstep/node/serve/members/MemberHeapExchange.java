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
import java.util.stream.Stream;

/**
 * Exchanges heap sizes with the other members, and provides them as {@link MemberHeaps}. The sizes are used to limit
 * the data that every member must keep in memory, such as leases.
 *
 * <p>A member's heap size changes only when the member restarts. After starting, a member therefore sends its size to
 * each other member, and repeats this until that member responds with its own size.
 *
 * <p>The received sizes are saved to disk. The size of a member that is down still matters, because that member must
 * later have enough memory for everything that was added in its absence.
 *
 * <p>The clock thread calls this class periodically, and event loops deliver requests and responses. All of these
 * threads synchronize on this object.
 */
public final class MemberHeapExchange {
    public static final String KIND = "heap";

    private static final Duration ROUND = Duration.ofSeconds(2);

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
                    .thenAccept(size -> onResponse(member, size));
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
        return peers().map(MemberRecord::getMemberId)
                .filter(id -> !informed.contains(id))
                .toList();
    }

    private synchronized void onResponse(long member, ByteString size) {
        note(member, size);
        informed.add(member);
    }

    private synchronized void note(long member, ByteString size) {
        MemberMemory.decode(size).ifPresent(memory -> {
            unsaved |= !memory.equals(reported.put(member, memory));
            heaps = collect();
        });
    }

    private Stream<MemberRecord> peers() {
        return MembershipQuorumChecks.staying(members).filter(member -> member.getMemberId() != selfId);
    }

    private MemberHeaps collect() {
        return new MemberHeaps(
                own.reportedBy(nameOf(selfId)),
                peers().map(member -> heapOf(member.getMemberId())).toList());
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
