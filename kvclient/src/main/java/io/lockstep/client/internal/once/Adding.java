package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Compare;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.GetOptions;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.Answers;
import io.lockstep.client.internal.call.Caller;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies this client's pending additions to one counter, until none is left. Each transaction is conditional on the
 * number being unchanged since it was read. After a conflict with another client, it pauses for a random time (see
 * {@link Conflicts}), rereads the number and tries again, including any additions that have arrived meanwhile.
 */
final class Adding {
    private final OnceCaller once;
    private final Caller caller;
    private final Additions.Place place;
    private final Additions additions;

    /** The additions of the next or current transaction. Only one thread at a time uses the fields of this class. */
    private final List<Additions.Addition> batch = new ArrayList<>();

    /** The number of consecutive conflicts with other clients. */
    private int conflicts;

    private long attemptedNanos;

    Adding(OnceCaller once, Additions.Place place, Additions additions) {
        this.once = once;
        this.caller = once.caller();
        this.place = place;
        this.additions = additions;
    }

    void start(List<Additions.Addition> first) {
        batch.addAll(first);
        read();
    }

    private void read() {
        attemptedNanos = System.nanoTime();
        caller.range(GetOptions.DEFAULT.toRequest(place.key())).whenComplete((answer, failure) -> {
            if (answer == null) {
                fail(failure);
            } else {
                calculate(Answers.key(answer));
            }
        });
    }

    private void calculate(KeyValue before) {
        batch.removeIf(each -> each.sum().isDone()); // drop cancelled additions
        long sum;
        try {
            sum = before.getModRevision() == 0 ? 0 : place.number(caller, before.getValue());
        } catch (DefiniteFailure notANumber) {
            fail(notANumber);
            return;
        }
        List<Long> sums = new ArrayList<>();
        for (Additions.Addition each : List.copyOf(batch)) {
            long next = sum + each.delta();
            if (((sum ^ next) & (each.delta() ^ next)) < 0) {
                batch.remove(each);
                each.sum()
                        .completeExceptionally(
                                place.refusal(caller, "is " + sum + ", and can't take " + each.delta() + " more"));
            } else {
                sum = next;
                sums.add(sum);
            }
        }
        if (batch.isEmpty()) {
            next();
        } else {
            write(before, sums);
        }
    }

    private void write(KeyValue before, List<Long> sums) {
        ByteString sum = ByteString.copyFromUtf8(Long.toString(sums.get(sums.size() - 1)));
        Compare isUnchanged = Compare.modRevision(place.key()).equalTo(before.getModRevision());
        once.run(
                        place.marks(),
                        mark -> Txn.when(mark.isUnchanged(), isUnchanged)
                                .then(Op.put(place.key(), sum), mark.change(ByteString.EMPTY)),
                        () -> false)
                .whenComplete((written, failure) -> {
                    if (written == null) {
                        fail(failure);
                    } else if (!written.happened()) {
                        pause();
                    } else {
                        succeed(sums, written.revision());
                    }
                });
    }

    private void succeed(List<Long> sums, long revision) {
        for (int i = 0; i < sums.size(); i++) {
            batch.get(i).sum().complete(new Additions.Sum(sums.get(i), revision));
        }
        conflicts = 0;
        next();
    }

    private void pause() {
        long pauseNanos = Conflicts.pauseNanos(++conflicts, System.nanoTime() - attemptedNanos);
        Runnable again = () -> {
            batch.addAll(additions.take(place));
            read();
        };
        if (caller.channels().later(pauseNanos, again) == null) {
            fail(caller.closed());
        }
    }

    private void fail(Throwable failure) {
        batch.forEach(each -> each.sum().completeExceptionally(failure));
        // Continue in a new task: calls that the client itself refuses fail at once, and would grow the stack.
        if (caller.channels().later(0, this::next) == null) {
            next();
        }
    }

    private void next() {
        batch.clear();
        batch.addAll(additions.takeOrEnd(place));
        if (!batch.isEmpty()) {
            read();
        }
    }
}
