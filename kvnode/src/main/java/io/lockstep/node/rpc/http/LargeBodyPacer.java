package io.lockstep.node.rpc.http;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Leaves a large body in its socket until there is memory for it. If all bodies of a herd were read at once, none would be
 * complete when {@link HttpMemoryLimiter} has to close connections. Hosts take turns, because the user is not known yet.
 *
 * <p>A turn ends with the answer, or earlier if the request stalls or takes long. Such a request continues, but delays
 * nobody, and only the limiter bounds it. Runs on the connection's event loop.
 */
final class LargeBodyPacer extends ChannelDuplexHandler {
    private static final int MAX_WAITING = 16_384;
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final long CHECK_MILLIS = 150;
    private static final int MAX_CHECKS_PER_TURN = 20;

    private final Budget budget;
    private final HttpLimits limits;
    private final RequestDecoder requests;
    private final Runnable refuse;

    private @Nullable CompletableFuture<Budget.Permit> turn;
    private @Nullable Future<?> nextCheck;
    private boolean isWaiting;
    private boolean isComplete;
    private boolean hasMoved;

    LargeBodyPacer(Budget budget, HttpLimits limits, RequestDecoder requests, Runnable refuse) {
        this.budget = budget;
        this.limits = limits;
        this.requests = requests;
        this.refuse = refuse;
    }

    static Budget budget(HttpLimits limits, AdmissionControl admission) {
        return admission.newBudget("json_bodies", new BudgetLimits(limits.maxHeldBytes() / 2, MAX_WAITING, MAX_WAIT));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        hasMoved = true;
        isComplete = message instanceof LastHttpContent;
        if (message instanceof HttpRequest head && head.decoderResult().isSuccess()) {
            long bytes = HttpUtil.getContentLength(head, 0L);
            if (bytes > HttpRequestHandler.SMALL_BYTES && bytes <= limits.maxBodyBytes()) {
                awaitTurn(ctx, bytes);
            }
        }
        if (isComplete && isWaiting) {
            endTurn(); // The request is about to be served, so it must not be refused.
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        // The aggregator would ask for the rest of the body.
        if (!isWaiting) {
            ctx.fireChannelReadComplete();
        }
    }

    private void awaitTurn(ChannelHandlerContext ctx, long bytes) {
        endTurn();
        ClientId host = new ClientId("", ClientId.hostOf(ctx.channel().remoteAddress()));
        CompletableFuture<Budget.Permit> asked = budget.acquire(
                host, bytes, System.nanoTime() + limits.requestTimeout().toNanos());
        turn = asked;
        setWaiting(true);
        asked.whenCompleteAsync(
                (permit, refusal) -> {
                    if (turn != asked) {
                        return;
                    }
                    setWaiting(false);
                    if (refusal == null) {
                        checkLater(ctx, MAX_CHECKS_PER_TURN);
                    } else {
                        refuse.run();
                    }
                },
                ctx.executor());
    }

    private void setWaiting(boolean waiting) {
        if (isWaiting != waiting) {
            isWaiting = waiting;
            requests.want(!waiting);
        }
    }

    private void checkLater(ChannelHandlerContext ctx, int checksLeft) {
        hasMoved = false;
        Runnable check = () -> {
            if (checksLeft > 1 && (hasMoved || isComplete)) {
                checkLater(ctx, checksLeft - 1);
            } else {
                endTurn();
            }
        };
        nextCheck = ctx.executor().schedule(check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void endTurn() {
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

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
        if (isComplete) {
            endTurn();
        }
        super.write(ctx, message, promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        isWaiting = false;
        endTurn();
    }
}
