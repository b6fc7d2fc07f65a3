package io.lockstep.node.rpc.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LockCleanupRetrierTest {
    private final KvException refusal = new KvException.Failed(KvError.TOO_MANY_REQUESTS);

    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final LockCleanupRetrier retrier = new LockCleanupRetrier(millis -> timers::add);
    private int attempts;

    private void start(List<KvException> failures) {
        Iterator<KvException> next = failures.iterator();
        assertThat(retrier.run(LockCleanupRetrier.MAX_BYTES / 2, () -> {
                    attempts++;
                    return next.hasNext()
                            ? CompletableFuture.failedFuture(next.next())
                            : CompletableFuture.completedFuture(null);
                }))
                .isCompleted();
    }

    private int attemptsWith(List<KvException> failures) {
        attempts = 0;
        start(failures);
        while (!timers.isEmpty()) {
            timers.remove().run();
        }
        return attempts;
    }

    @Test
    void deletion_isRepeatedWhileItMaySucceed() {
        assertThat(attemptsWith(Collections.nCopies(5000, refusal))).isEqualTo(LockCleanupRetrier.MAX_ATTEMPTS);
        assertThat(attemptsWith(List.of(refusal, new KvException.Unknown(KvError.TIMEOUT))))
                .isEqualTo(3);
        assertThat(attemptsWith(List.of(refusal, new KvException.Failed(KvError.STOPPED))))
                .isEqualTo(2);
        assertThat(attemptsWith(List.of(new KvException.Rejected(KvError.PERMISSION_DENIED))))
                .isEqualTo(1);
    }

    @Test
    void deletion_beyondTheMemory_isNotRepeated() {
        start(List.of(refusal));
        start(List.of(refusal));
        assertThat(timers).hasSize(1);
    }
}
