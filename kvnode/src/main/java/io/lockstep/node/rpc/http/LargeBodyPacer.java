package io.lockstep.node.rpc.http;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.netty.util.concurrent.EventExecutor;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Leaves a large body in its socket until there is memory for it. If all bodies of a herd were read at once, none would be
 * complete when {@link SlowClients} has to close connections. Hosts take turns, because the user is not known yet.
 *
 * <p>A turn ends with the response, or earlier if the request stalls or takes long. Such a request continues, but delays
 * nobody, and only the limit on all JSON memory bounds it. Runs on the connection's event loop.
 */
final class LargeBodyPacer {
    private static final int MAX_WAITING = 16_384;
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final long CHECK_MILLIS = 150;
    private static final int MAX_CHECKS_PER_TURN = 20;

    private final EventExecutor loop;
    private final Consumer<Boolean> setReading;
    private final Runnable refuse;

    private @Nullable CompletableFuture<Budget.Permit> turn;
    private @Nullable Future<?> nextCheck;
    private boolean isWaiting;
    private boolean isComplete;
    private boolean hasMoved;

    LargeBodyPacer(EventExecutor loop, Consumer<Boolean> setReading, Runnable refuse) {
        this.loop = loop;
        this.setReading = setReading;
        this.refuse = refuse;
    }

    static Budget budget(HttpLimits limits, AdmissionControl admission) {
        return admission.newBudget("json_bodies", new BudgetLimits(limits.maxHeldBytes() / 2, MAX_WAITING, MAX_WAIT));
    }

    void onBody(boolean isLast) {
        hasMoved = true;
        isComplete = isLast;
        if (isComplete && isWaiting) {
            endTurn(); // The request is about to be served, so it must not be refused.
        }
    }

    void awaitTurn(Budget budget, SocketAddress client, long bytes, Duration timeout) {
        CompletableFuture<Budget.Permit> asked =
                budget.acquire(new ClientId("", ClientId.hostOf(client)), bytes, System.nanoTime() + timeout.toNanos());
        turn = asked;
        setWaiting(true);
        asked.whenCompleteAsync(
                (permit, refusal) -> {
                    if (turn != asked) {
                        return;
                    }
                    setWaiting(false);
                    if (refusal == null) {
                        checkLater(MAX_CHECKS_PER_TURN);
                    } else {
                        refuse.run();
                    }
                },
                loop);
    }

    private void setWaiting(boolean waiting) {
        if (isWaiting != waiting) {
            isWaiting = waiting;
            setReading.accept(!waiting);
        }
    }

    private void checkLater(int checksLeft) {
        hasMoved = false;
        Runnable check = () -> {
            if (checksLeft > 1 && (hasMoved || isComplete)) {
                checkLater(checksLeft - 1);
            } else {
                endTurn();
            }
        };
        nextCheck = loop.schedule(check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    void endTurn() {
        CompletableFuture<Budget.Permit> ended = turn;
        if (ended == null) {
            return;
        }
        turn = null;
        if (nextCheck != null) {
            nextCheck.cancel(false);
        }
        ended.cancel(false);
        ended.thenAccept(Budget.Permit::release);
        setWaiting(false);
    }
}
