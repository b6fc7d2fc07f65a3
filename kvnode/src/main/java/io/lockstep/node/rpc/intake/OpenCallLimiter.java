package io.lockstep.node.rpc.intake;

import io.lockstep.node.rpc.LargeResponseSpooler;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.state.mvcc.ResponseMemoryBudget;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the calls that this node is serving, from the first byte of the request to the last byte of the answer, and
 * the bytes of answers that slow clients have not read yet. Both have a limit: one more call, or a read while too many
 * bytes wait, is rejected as "too many requests". Any thread may call.
 */
public final class OpenCallLimiter {
    private final int maxCalls;
    private final long maxAnswerBytes;
    private final UnreadResponseReaper unread;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicLong answerBytes = new AtomicLong();

    public OpenCallLimiter(RpcLimits limits) {
        this(
                limits,
                new UnreadResponseReaper(LargeResponseSpooler.Limits.defaults(0).unreadTimeout()));
    }

    public OpenCallLimiter(RpcLimits limits, UnreadResponseReaper unread) {
        this.maxCalls = limits.calls().maxOpen();
        this.maxAnswerBytes = limits.calls().maxAnswerBytes();
        this.unread = unread;
    }

    public UnreadResponseReaper unread() {
        return unread;
    }

    /** Counts a call. Returns false, and does not count it, if there are too many. */
    public boolean begin() {
        if (calls.incrementAndGet() <= maxCalls) {
            return true;
        }
        calls.decrementAndGet();
        return false;
    }

    /** Must be called once for each call that was counted. */
    public void end() {
        calls.decrementAndGet();
    }

    /** Counts an answer that waits for its client. A single answer may exceed the limit. */
    public void hold(long bytes) {
        answerBytes.addAndGet(bytes);
        ResponseMemoryBudget.unread(bytes);
    }

    /** Stops counting an answer that was sent or dropped. */
    public void release(long bytes) {
        answerBytes.addAndGet(-bytes);
        ResponseMemoryBudget.unread(-bytes);
    }

    /** Whether there is memory for another answer. */
    public boolean hasMemory() {
        return answerBytes.get() < maxAnswerBytes;
    }

    public int open() {
        return calls.get();
    }

    public long answerBytes() {
        return answerBytes.get();
    }
}
