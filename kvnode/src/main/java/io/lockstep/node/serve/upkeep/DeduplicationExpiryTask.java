package io.lockstep.node.serve.upkeep;

import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.state.writer.DeduplicationExpiry;
import io.lockstep.proto.log.Command;
import java.util.concurrent.TimeUnit;

/** Makes the leader expire idle writers from the deduplication table. Runs on the clock thread. */
public final class DeduplicationExpiryTask {
    private static final long PROPOSAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LocalMember member;
    private final DeduplicationExpiry expiry = new DeduplicationExpiry();

    public DeduplicationExpiryTask(LocalMember member) {
        this.member = member;
    }

    public void onTick(long nowNanos) {
        long upTo = expiry.due(member.state().deduplication(), nowNanos);
        if (upTo > 0 && member.leads()) {
            // If this fails, the next expiry includes these writers.
            member.propose(Command.newBuilder().setForgetWriters(upTo), Deadlines.after(PROPOSAL_NANOS));
        }
    }
}
