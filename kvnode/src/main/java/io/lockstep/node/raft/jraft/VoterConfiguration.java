package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftMembers;
import io.lockstep.node.raft.transport.PeerIds;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes JRaft's configuration of voters and learners, and caches the set of voters.
 *
 * <p>The cache exists because every round of linearizable reads needs to know the voters. JRaft returns them only under
 * its lock, and it may hold that lock while it writes a vote to disk.
 *
 * <p>The cache is valid within one term, as long as no configuration change is in progress. This holds because JRaft
 * never changes the configuration by itself, so all changes during a term go through this object.
 */
public final class VoterConfiguration {
    private final NodeImpl jraft;
    private final PeerId self;
    private final LongSupplier term;

    /** The configuration changes in progress. Guarded by its own lock. */
    private final Set<Closure> openChanges = new HashSet<>();

    /**
     * The cached voters; null while a change is in progress. Written under the lock of {@code openChanges}, read
     * without it by each round of reads.
     */
    private volatile @Nullable Voters voters;

    private record Voters(long term, Set<PeerAddress> addresses) {}

    /** @param term supplies the newest term that this member has made durable */
    VoterConfiguration(NodeImpl jraft, PeerAddress self, LongSupplier term) {
        this.jraft = jraft;
        this.self = PeerIds.of(self);
        this.term = term;
    }

    /** The voters, without a lock; null if they must be looked up first, as at the beginning of a term. */
    @Nullable
    public Set<PeerAddress> voters() {
        Voters known = voters;
        return known != null && known.term == term.getAsLong() ? known.addresses : null;
    }

    /**
     * The voters of the newest configuration in the log, committed or not; empty if this member does not lead. Waits
     * for JRaft's lock.
     */
    public Set<PeerAddress> lookUpVoters() {
        synchronized (openChanges) {
            long lookedUpIn = term.getAsLong();
            Set<PeerAddress> found = current().map(RaftMembers::voters).orElse(Set.of());
            if (openChanges.isEmpty() && !found.isEmpty()) {
                voters = new Voters(lookedUpIn, found);
            }
            return found;
        }
    }

    /** Returns the voters and learners; empty if this member does not lead. Waits for JRaft's lock. */
    public Optional<RaftMembers> current() {
        try {
            return Optional.of(new RaftMembers(addresses(jraft.listPeers()), addresses(jraft.listLearners())));
        } catch (IllegalStateException e) {
            return Optional.empty();
        }
    }

    /** Returns the newest configuration in the log, whether or not this member leads. Waits for JRaft's lock. */
    public RaftMembers newest() {
        Configuration newest = jraft.getCurrentConf();
        return newest == null
                ? new RaftMembers(Set.of(), Set.of())
                : new RaftMembers(addresses(newest.getPeers()), addresses(newest.listLearners()));
    }

    private static Set<PeerAddress> addresses(List<PeerId> peers) {
        return peers.stream().map(PeerIds::address).collect(Collectors.toSet());
    }

    /** Whether this member leads and knows that the given member is not a voter. */
    public boolean hasNoVote(PeerAddress member) {
        return current().filter(known -> !known.voters().contains(member)).isPresent();
    }

    /** Whether the newest configuration in the log names this member only. Waits for JRaft's lock. */
    public boolean isAlone() {
        Configuration newest = jraft.getCurrentConf();
        return newest.getPeers().equals(List.of(self)) && newest.getLearners().isEmpty();
    }

    /** Makes one configuration change. The closure runs when the change is committed or has failed. */
    public void change(MemberChange change, PeerAddress member, Closure done) {
        Closure ended = new Closure() {
            @Override
            public void run(Status status) {
                endChange(this);
                done.run(status);
            }
        };
        beginChange(ended);
        boolean accepted = false;
        try {
            start(change, PeerIds.of(member), ended);
            accepted = true;
        } finally {
            if (!accepted) {
                endChange(ended);
            }
        }
    }

    private void start(MemberChange change, PeerId peer, Closure ended) {
        Node node = jraft;
        switch (change) {
            case ADD_LEARNER -> node.addLearners(List.of(peer), ended);
            case REMOVE_LEARNER -> node.removeLearners(List.of(peer), ended);
            case ADD_VOTER -> node.addPeer(peer, ended);
            case REMOVE_VOTER -> node.removePeer(peer, ended);
        }
    }

    private void beginChange(Closure change) {
        synchronized (openChanges) {
            openChanges.add(change);
            voters = null;
        }
    }

    /** Marks a change as finished. May run twice: JRaft can refuse a change both by closure and by exception. */
    private void endChange(Closure change) {
        synchronized (openChanges) {
            openChanges.remove(change);
        }
    }
}
