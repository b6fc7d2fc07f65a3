package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.share.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ShareGarbageCollectionLoopTest {
    private static final Share ADOPTING =
            Share.newBuilder().setStage(Share.Stage.ADOPTING).build();

    private final List<CompletableFuture<Void>> proposed = new ArrayList<>();
    private boolean due = true;
    private long nanos;
    private final ShareGarbageCollectionLoop tending =
            new ShareGarbageCollectionLoop(() -> due, this::propose, Runnable::run, () -> nanos);

    private CompletableFuture<?> propose() {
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
