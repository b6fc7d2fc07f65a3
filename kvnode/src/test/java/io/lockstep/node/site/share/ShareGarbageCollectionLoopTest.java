package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ShareGarbageCollectionLoopTest implements LocalSharingNode {
    private static final Share ADOPTING =
            Share.newBuilder().setStage(Share.Stage.ADOPTING).build();

    private final List<CompletableFuture<Void>> proposed = new ArrayList<>();
    private boolean due = true;
    private long nanos;
    private final ShareGarbageCollectionLoop tending =
            new ShareGarbageCollectionLoop(this, ByteString.copyFromUtf8("p/"), Runnable::run, () -> nanos);

    @Override
    public MaintenanceClock clock() {
        return MaintenanceClock.SYSTEM;
    }

    @Override
    public boolean leads() {
        return true;
    }

    @Override
    public List<Share> shares() {
        return List.of(ADOPTING);
    }

    @Override
    public Protection protection() {
        return Protection.getDefaultInstance();
    }

    @Override
    public PullRequest introduced(PullRequest request) {
        return request;
    }

    @Override
    public boolean isDue(ByteString prefix) {
        return due;
    }

    @Override
    public CompletableFuture<?> propose(Command.Builder command) {
        proposed.add(new CompletableFuture<>());
        return proposed.get(proposed.size() - 1);
    }

    @Test
    void steps_whileWorkIsDue_followEachOtherWithoutATick() {
        tending.onTick(ADOPTING);
        tending.onTick(ADOPTING);
        assertThat(proposed).hasSize(1);

        proposed.get(0).complete(null);
        assertThat(proposed).hasSize(2);

        due = false;
        proposed.get(1).complete(null);
        tending.onTick(ADOPTING);
        assertThat(proposed).hasSize(2);
    }

    @Test
    void step_thatFailed_isRepeatedAfterAPause() {
        tending.onTick(ADOPTING);
        proposed.get(0).completeExceptionally(new KvException.Rejected(KvError.NO_SPACE));
        tending.onTick(ADOPTING);
        assertThat(proposed).hasSize(1);

        nanos += ShareGarbageCollectionLoop.PAUSE_NANOS;
        tending.onTick(ADOPTING);

        assertThat(proposed).hasSize(2);
    }
}
