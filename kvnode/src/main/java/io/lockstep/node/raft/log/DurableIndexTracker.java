package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Tracks the last entry that is durable in this member's log, and lets the apply thread wait until a given entry is
 * durable.
 *
 * <p><b>Problem.</b> The other members may commit an entry before it is on this member's disk. If this member applied
 * the entry at once, its state could get ahead of its log. After a crash, that would look as if the log had lost its
 * last entries.
 *
 * <p><b>Rule.</b> An entry is applied only once this member's log durably contains an entry with the same index and the
 * same term. The term must be compared because JRaft replaces a conflicting entry in memory before it replaces the
 * entry on disk. The disk may therefore still contain a different entry with the same index.
 */
final class DurableIndexTracker {
    /** An entry at which a term starts. */
    private record TermStart(long index, long term) {}

    /** @param terms the terms of the entries that were written since the log was opened, in order */
    private record End(long index, List<TermStart> terms) {}

    private final LongUnaryOperator termInLog;

    /** Written under the lock by JRaft's log thread; read by the apply thread, and by the admission of each write. */
    private volatile End end;

    /**
     * Written under the lock by the thread that finds an error or closes the log; read by JRaft's log thread and the
     * apply thread.
     */
    private volatile boolean stopped;

    /** @param termInLog looks up the term of an entry on disk */
    DurableIndexTracker(long index, LongUnaryOperator termInLog) {
        this.termInLog = termInLog;
        this.end = new End(index, List.of());
    }

    long index() {
        return end.index();
    }

    void append(List<LogEntry> entries) {
        List<TermStart> terms = end.terms();
        for (LogEntry entry : entries) {
            long term = entry.getId().getTerm();
            if (terms.isEmpty() || terms.get(terms.size() - 1).term() != term) {
                terms = new ArrayList<>(terms);
                terms.add(new TermStart(entry.getId().getIndex(), term));
            }
        }
        move(new End(entries.get(entries.size() - 1).getId().getIndex(), terms));
    }

    void cutAfter(long last) {
        move(new End(
                last,
                end.terms().stream().filter(start -> start.index() <= last).toList()));
    }

    /** Records that the log is empty, and that its next entry will follow the given index. */
    void restartAfter(long index) {
        move(new End(index, List.of()));
    }

    /** Forgets the terms that ended before this entry. */
    void forgetBefore(long first) {
        List<TermStart> terms = end.terms();
        int ended = 0;
        while (ended + 1 < terms.size() && terms.get(ended + 1).index() <= first) {
            ended++;
        }
        if (ended > 0) {
            move(new End(end.index(), List.copyOf(terms.subList(ended, terms.size()))));
        }
    }

    private synchronized void move(End next) {
        end = next;
        notifyAll();
    }

    /** Records that nothing more will be written to the log, and wakes the apply thread if it is waiting. */
    synchronized void stop() {
        stopped = true;
        notifyAll();
    }

    boolean isStopped() {
        return stopped;
    }

    /** Waits until this entry of this term is durable; false if that will not happen, because the log has stopped. */
    boolean await(long index, long term) throws InterruptedException {
        if (isDurable(index, term)) {
            return true;
        }
        synchronized (this) {
            while (!isDurable(index, term) && !stopped) {
                wait();
            }
            return isDurable(index, term);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a new End object reveals a write, even if its value is equal
    private boolean isDurable(long index, long term) {
        End now = end;
        if (index > now.index()) {
            return false;
        }
        for (int i = now.terms().size() - 1; i >= 0; i--) {
            if (now.terms().get(i).index() <= index) {
                return now.terms().get(i).term() == term;
            }
        }
        // The entry predates the opening of the log, so its term is read from disk. Few such entries are applied.
        return termInLog.applyAsLong(index) == term && now == end;
    }
}
