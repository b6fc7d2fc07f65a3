package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.PeerAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which of a peer's addresses to dial. A link keeps using its current address for as long as the address works,
 * even if the member list no longer contains it. The reason is that an operator may update a member's address before
 * the member actually moves. Only the transport's timer thread changes this class.
 *
 * <p>The addresses in the member list are tried first. They are followed by the addresses that the peer announces on
 * the streams that it opens to this member. A member therefore stays reachable if the list is updated before it moves,
 * or to a wrong address. A copy of a member at another address announces nothing: see {@link OwnAddressGuard}.
 */
final class AddressRotation {
    private List<PeerAddress> listed;
    private List<PeerAddress> all;
    private boolean hasFailed;

    /** Written by the timer, like the next field. Read by event loops, senders and the thread of failovers. */
    private volatile PeerAddress current;

    private volatile PeerAddress lastReached;

    /** An address that the list has gained while the link was up. It is the first to try afterwards. */
    private @Nullable PeerAddress newlyListed;

    AddressRotation(List<PeerAddress> listed) {
        this.listed = listed;
        this.all = listed;
        this.current = listed.get(0);
        this.lastReached = current;
    }

    PeerAddress current() {
        return current;
    }

    /** Returns where the peer last accepted a stream, or its first address if it never has. */
    PeerAddress lastReached() {
        return lastReached;
    }

    void update(List<PeerAddress> nowListed, List<PeerAddress> others) {
        if (!nowListed.equals(listed)) {
            newlyListed = nowListed.contains(current) ? null : nowListed.get(0);
            listed = nowListed;
        }
        all = Stream.concat(listed.stream(), others.stream()).distinct().toList();
    }

    boolean has(PeerAddress address) {
        return address.equals(current) || all.contains(address);
    }

    void onReached() {
        lastReached = current;
        hasFailed = false;
    }

    /** Records that the current address does not respond, or that a different server responds at it. */
    void onFailure() {
        hasFailed = true;
    }

    /** Called while the link is down. Returns whether the address has changed. */
    boolean advance() {
        PeerAddress before = current;
        if (newlyListed != null) {
            current = newlyListed;
            newlyListed = null;
        } else if (hasFailed || !all.contains(current)) {
            current = all.get((all.indexOf(current) + 1) % all.size());
        }
        hasFailed &= current.equals(before);
        return !current.equals(before);
    }
}
