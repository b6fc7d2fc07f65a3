package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.PullResponse;
import org.junit.jupiter.api.Test;

final class PeerProtectionRulesTest {
    private static final Protection OPEN = Protection.getDefaultInstance();
    private static final Protection USERS =
            Protection.newBuilder().setUsers(true).build();
    private static final Peer KNOWN =
            Peer.newBuilder().setSite("b").setOrigin(7).build();

    private static PullResponse response(long origin, Protection protection) {
        return PullResponse.newBuilder()
                .setPage(Page.newBuilder().setOrigin(origin))
                .setProtection(protection)
                .build();
    }

    @Test
    void hold_ofARunningLink_isEmpty() {
        assertThat(PeerProtectionRules.hold(USERS, KNOWN, response(7, OPEN))).isEmpty();
    }

    @Test
    void hold_afterARestoreOfEitherSite_lastsWhileTheSitesDiffer() {
        Peer restoredHere = KNOWN.toBuilder().setRestored(true).build();

        assertThat(PeerProtectionRules.hold(OPEN, restoredHere, response(7, USERS)))
                .isPresent();
        assertThat(PeerProtectionRules.hold(USERS, KNOWN, response(8, OPEN))).isPresent();
        assertThat(PeerProtectionRules.hold(USERS, restoredHere, response(8, USERS)))
                .isEmpty();
    }
}
