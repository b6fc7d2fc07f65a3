package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;
import io.lockstep.node.raft.timing.StepTracker;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Stores the current term and this member's vote. It ensures that the term never decreases, and that this member votes
 * for at most one candidate in each term.
 *
 * <p>When a vote request carries a new term, JRaft first stores the term and then stores the vote, and each of these
 * writes needs two syncs. To save the second write, this class already includes the vote in the first write, if Raft's
 * rules allow voting for that candidate. No other member learns of this vote until JRaft grants it, so JRaft is still
 * free to choose another candidate. After a crash, however, the stored vote counts as cast.
 *
 * <p>If the disk is full, a write waits for free space, as if the disk were hanging. JRaft's own vote storage would
 * stop the node instead, so this class uses it only to read the file.
 */
final class GuardedVoteStorage implements RaftMetaStorage {
    private final Path directory;
    private final StepTracker writes;
    private final VoteWriteListener listener;
    private final GuardedStorageFactory.Owner owner;

    /** Set before the first write. */
    private @Nullable NodeImpl node;

    /** The vote in the file. Guarded by JRaft's lock, like the next field. */
    private PeerId storedVote = PeerId.emptyPeer();

    /** When the newest attempt to write began. A wait for space must not count as a slow disk. */
    private long attemptNanos;
    /** The vote as JRaft knows it. Guarded by JRaft's lock. */
    private PeerId vote = PeerId.emptyPeer();
    /** Whether the newest write succeeded. Guarded by JRaft's lock. */
    private boolean isDurable;
    /** Written by JRaft's threads under its lock, read by any thread that needs the term. */
    private volatile long term;

    GuardedVoteStorage(
            Path directory, StepTracker writes, VoteWriteListener listener, GuardedStorageFactory.Owner owner) {
        this.listener = listener;
        this.writes = writes;
        this.directory = directory;
        this.owner = owner;
    }

    long term() {
        return term;
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        node = options.getNode();
        RaftMetaStorage votes = new LocalRaftMetaStorage(directory.toString(), node.getRaftOptions());
        boolean done = votes.init(options);
        if (done) {
            term = votes.getTerm();
            vote = votes.getVotedFor();
            storedVote = vote.copy();
        }
        return done;
    }

    @Override
    public void shutdown() {
        // Nothing is open.
    }

    @Override
    public boolean setTerm(long newTerm) {
        return setTermAndVotedFor(newTerm, newTerm == term ? vote : PeerId.emptyPeer());
    }

    @Override
    public long getTerm() {
        return term;
    }

    @Override
    public boolean setVotedFor(PeerId peer) {
        return setTermAndVotedFor(term, peer);
    }

    @Override
    public PeerId getVotedFor() {
        return vote;
    }

    @Override
    public boolean setTermAndVotedFor(long newTerm, PeerId peer) {
        long oldTerm = term;
        if (newTerm < oldTerm) {
            owner.onBroken().accept("the term was to decrease from " + oldTerm + " to " + newTerm);
            return false;
        }
        if (newTerm == oldTerm && !vote.isEmpty() && !vote.equals(peer)) {
            owner.onBroken().accept("a second vote in term " + newTerm + ": " + vote + ", now " + peer);
            return false;
        }
        if (!write(newTerm, peer.isEmpty() ? listener.eligibleCandidate(newTerm) : peer)) {
            String why = "term and vote can't be written: is the disk full or broken?";
            owner.onBroken().accept(why);
            // JRaft ignores the result when it steps down, and must not act in a term that is not durable.
            Objects.requireNonNull(node)
                    .onError(new RaftException(ErrorType.ERROR_TYPE_META, RaftError.EIO, "%s", why));
            return false;
        }
        term = newTerm;
        vote = peer;
        return true;
    }

    private boolean write(long newTerm, PeerId peer) {
        if (isDurable && newTerm == term && peer.equals(storedVote)) {
            return true;
        }
        listener.beforeWrite(newTerm);
        LogChange change = () -> {
            attemptNanos = System.nanoTime();
            VoteFile.write(directory, newTerm, peer);
            storedVote = peer.copy();
        };
        isDurable = writes.step(
                () -> LogChange.make(change, () -> !owner.isRunning().getAsBoolean()));
        listener.afterWrite(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - attemptNanos));
        return isDurable;
    }
}
