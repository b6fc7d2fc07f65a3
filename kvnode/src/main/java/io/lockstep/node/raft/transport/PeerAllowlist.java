package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The nodes that may connect to this member. These are the nodes in the member list that this member has applied, and
 * the <i>guests</i>.
 *
 * <p>A guest is a node that claims to have joined this cluster, but is not in the member list. The claim may be true,
 * because after a crash the list is only as recent as the last flush of the state. The list can be updated only by
 * applying the log, and to obtain the log, this member may need the guest's entries or the guest's vote. For this
 * reason, Raft accepts messages from members outside its configuration. This class accepts guests too, but only for
 * Raft's own messages, and only until the member list has caught up. If TLS is enabled, a guest has already presented a
 * certificate that the cluster trusts.
 *
 * <p>A guest may have replaced a listed member at the same address. Each replacement has a higher incarnation number
 * than its predecessor, so the address is assigned to the member with the higher incarnation. JRaft's messages include
 * the incarnation, so the guest never responds to a message that was meant for the former member.
 */
final class PeerAllowlist {
    private static final int MAX_GUESTS = 16;

    /** Written under the lock by the apply thread, read by event loops and the timer. */
    private volatile GroupMembers listed;

    /** Written under the lock by event loops and the apply thread, read by event loops and the timer. */
    private volatile List<PeerMember> guests = List.of();

    private final PeerMember self;

    PeerAllowlist(PeerMember self, GroupMembers listed) {
        this.self = self;
        this.listed = listed;
    }

    /** The guests, and the listed members that no guest has replaced. */
    GroupMembers members() {
        List<PeerMember> present = guests;
        List<PeerMember> all = new ArrayList<>(listed.members());
        all.removeIf(member -> present.stream().anyMatch(guest -> hasSameAddress(member, guest)));
        all.addAll(present);
        return new GroupMembers(all, listed.removed(), listed.routes());
    }

    synchronized void update(GroupMembers next) {
        listed = next;
        guests = guests.stream()
                .filter(guest ->
                        next.find(guest.memberId()).isEmpty() && !next.removed().contains(guest.memberId()))
                .filter(guest -> isFree(next, guest))
                .toList();
    }

    /** Adds a guest. Returns false if there are too many, if it was removed, or if its id or address is not free. */
    synchronized boolean admit(PeerMember guest) {
        if (guests.contains(guest)) {
            return true;
        }
        if (guests.size() >= MAX_GUESTS || isRemoved(guest.memberId()) || !isFree(members(), guest)) {
            return false;
        }
        List<PeerMember> more = new ArrayList<>(guests);
        more.removeIf(former -> hasSameAddress(former, guest));
        more.add(guest);
        guests = List.copyOf(more);
        return true;
    }

    private boolean isFree(GroupMembers members, PeerMember guest) {
        return members.members().stream()
                .noneMatch(member -> member.memberId() == guest.memberId()
                        || (hasSameAddress(member, guest) && !mayReplace(member, guest)));
    }

    private boolean mayReplace(PeerMember member, PeerMember guest) {
        return member.memberId() != self.memberId()
                && member.address().incarnation() < guest.address().incarnation();
    }

    private static boolean hasSameAddress(PeerMember one, PeerMember other) {
        return one.address().hostPort().equals(other.address().hostPort());
    }

    Optional<PeerMember> find(long memberId) {
        return members().find(memberId);
    }

    /** Whether this member may still connect without TLS, while the cluster changes to it. */
    boolean awaitsTls(long memberId) {
        PeerRoute route = listed.routes().get(memberId);
        return route != null && route.awaitsTls();
    }

    boolean anyAwaitsTls() {
        return listed.routes().values().stream().anyMatch(PeerRoute::awaitsTls);
    }

    boolean isRemoved(long memberId) {
        return listed.removed().contains(memberId);
    }
}
