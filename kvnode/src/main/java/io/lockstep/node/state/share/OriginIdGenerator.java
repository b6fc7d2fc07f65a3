package io.lockstep.node.state.share;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Share;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Generates the random fields of a prefix's record. All members must get the same values, so these are derived from the
 * command, which holds its proposer's random boot id.
 */
final class OriginIdGenerator {
    private static final int SECRET_BYTES = 16;

    private OriginIdGenerator() {}

    /** Returns the record with an origin, and if {@code hasMarks} also with a term id and a secret. */
    static Share completed(Share share, Command command, boolean hasMarks) {
        if (share.getOrigin() != 0 && !(hasMarks && share.getSecret().isEmpty())) {
            return share;
        }
        ByteBuffer random = randomBytes(share, command);
        long origin = random.getLong();
        long mark = random.getLong() | 1;
        Share.Builder next = (hasMarks && !SiteRollbackDetector.isEnabled(share)
                        ? SiteRollbackDetector.withTermId(share, mark)
                        : share)
                .toBuilder();
        if (hasMarks && share.getSecret().isEmpty()) {
            next.setSecret(ByteString.copyFrom(random, SECRET_BYTES));
        }
        if (share.getOrigin() == 0) {
            next.setOrigin(origin == 0 ? 1 : origin).setBeganAt(share.getSequence());
            if (hasMarks && command.getChangeShare().hasJoin() && share.getFormerCount() == 0) {
                next.setJoinedMicros(
                        PreexistingKeyClocks.clockOf(command.getChangeShare().getJoin()));
            }
        }
        return next.build();
    }

    private static ByteBuffer randomBytes(Share share, Command command) {
        return ByteBuffer.wrap(Hashing.sha256()
                        .newHasher()
                        .putLong(command.getOrigin().getMemberId())
                        .putLong(command.getOrigin().getBootId())
                        .putLong(command.getOrigin().getCounter())
                        .putLong(command.getProposerWallMillis())
                        .putString(share.getSite(), StandardCharsets.UTF_8)
                        .hash()
                        .asBytes())
                .order(ByteOrder.LITTLE_ENDIAN);
    }
}
