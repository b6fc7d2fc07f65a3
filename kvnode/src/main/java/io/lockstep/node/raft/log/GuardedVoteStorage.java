package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.lockstep.node.raft.StepTracker;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Stores the term and the vote. It makes sure that the term never decreases, and that this member votes for one
 * candidate only in each term.
 *
 * <p>When a request for a vote brings a new term, JRaft first stores the term and then the vote, with two syncs each.
 * So the first write already includes the vote, if Raft allows it, and the second has nothing left to do. Nobody hears
 * of that vote until JRaft grants it, so JRaft may still choose another candidate. After a crash it counts as cast.
 */
final class GuardedVoteStorage implements RaftMetaStorage {
    private final RaftMetaStorage votes;
    private final StepTracker writes;
    private final VoteWriteListener listener;
    private final Consumer<String> onBroken;
    /** The vote as JRaft knows it. Guarded by JRaft's lock. */
    private PeerId vote = PeerId.emptyPeer();
    /** Whether the newest write succeeded. Guarded by JRaft's lock. */
    private boolean isDurable;
    /** Written by JRaft's threads under its lock, read by any thread that needs the term. */
    private volatile long term;

    GuardedVoteStorage(
            RaftMetaStorage votes, StepTracker writes, VoteWriteListener listener, Consumer<String> onBroken) {
        this.listener = listener;
        this.writes = writes;
        this.votes = votes;
        this.onBroken = onBroken;
    }

    long term() {
        return term;
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        boolean done = votes.init(options);
        if (done) {
            term = votes.getTerm();
            vote = votes.getVotedFor();
        }
        return done;
    }

    @Override
    public void shutdown() {
        // JRaft's storage holds nothing open. Its shutdown would only write the same pair again.
    }

    @Override
    public boolean setTerm(long newTerm) {
        return setTermAndVotedFor(newTerm, newTerm == votes.getTerm() ? vote : PeerId.emptyPeer());
    }

    @Override
    public long getTerm() {
        return votes.getTerm();
    }

    @Override
    public boolean setVotedFor(PeerId peer) {
        return setTermAndVotedFor(votes.getTerm(), peer);
    }

    @Override
    public PeerId getVotedFor() {
        return vote;
    }

    @Override
    public boolean setTermAndVotedFor(long newTerm, PeerId peer) {
        long oldTerm = votes.getTerm();
        if (newTerm < oldTerm) {
            onBroken.accept("the term was to decrease from " + oldTerm + " to " + newTerm);
            return false;
        }
        if (newTerm == oldTerm && !vote.isEmpty() && !vote.equals(peer)) {
            onBroken.accept("a second vote in term " + newTerm + ": " + vote + ", now " + peer);
            return false;
        }
        if (!write(newTerm, peer.isEmpty() ? listener.eligibleCandidate(newTerm) : peer)) {
            onBroken.accept("term and vote can't be written: is the disk full or broken?");
            return false;
        }
        term = newTerm;
        vote = peer;
        return true;
    }

    private boolean write(long newTerm, PeerId peer) {
        if (isDurable && newTerm == term && peer.equals(votes.getVotedFor())) {
            return true;
        }
        listener.beforeWrite(newTerm);
        long startNanos = System.nanoTime();
        isDurable = writes.step(() -> votes.setTermAndVotedFor(newTerm, peer));
        listener.afterWrite(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        return isDurable;
    }
}
