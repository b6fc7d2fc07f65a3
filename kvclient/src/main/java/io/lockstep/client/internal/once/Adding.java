package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Compare;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.GetOptions;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.Answers;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.proto.batch.Sums;
import io.lockstep.proto.write.AddResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Applies this client's pending additions to one counter, until none is left. Each transaction is conditional on the
 * number being unchanged since it was read. After a conflict with another client, it pauses for a random time (see
 * {@link Conflicts}), rereads the number and tries again, including any additions that have arrived meanwhile.
 */
final class Adding {
    private final OnceCaller once;
    private final Caller caller;
    private final Additions.Lane lane;
    private final Additions.Place place;
    private final Additions additions;

    /** The additions of the next or current transaction. Only one thread at a time uses the fields of this class. */
    private final List<Additions.Addition> batch = new ArrayList<>();

    /** The number of consecutive conflicts with other clients. */
    private int conflicts;

    private long attemptedNanos;

    Adding(OnceCaller once, Additions.Lane lane, Additions additions) {
        this.once = once;
        this.caller = once.caller();
        this.lane = lane;
        this.place = lane.place();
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
                calculate(Answers.key(answer), answer.getHeader().getRevision());
            }
        });
    }

    private void calculate(KeyValue before, long revision) {
        batch.removeIf(each -> each.sum().isDone()); // drop cancelled additions
        long sum;
        try {
            sum = before.getModRevision() == 0 ? 0 : place.number(caller, before.getValue());
        } catch (DefiniteFailure notANumber) {
            fail(notANumber);
            return;
        }
        List<AddResponse> sums = new ArrayList<>();
        for (Additions.Addition each : List.copyOf(batch)) {
            try {
                AddResponse next = Sums.add(sum, each.request());
                sum = next.getValue();
                sums.add(next);
            } catch (ArithmeticException overflow) {
                batch.remove(each);
                each.sum().completeExceptionally(place.refusal(caller, String.valueOf(overflow.getMessage())));
            }
        }
        if (sums.stream().noneMatch(AddResponse::getAdded)) {
            succeed(sums, revision);
            return;
        }
        int creator = sums.stream().map(AddResponse::getAdded).toList().indexOf(true);
        long ttl = before.getModRevision() == 0 ? batch.get(creator).request().getTtl() : 0;
        if (ttl == 0) {
            write(before, sums, before.getLease() == 0 ? PutOptions.DEFAULT : PutOptions.DEFAULT.keepLease());
            return;
        }
        TimerLease.grant(caller, Duration.ofSeconds(ttl)).whenComplete((lease, failure) -> {
            if (lease == null) {
                fail(failure);
            } else {
                write(before, sums, PutOptions.DEFAULT.lease(lease));
            }
        });
    }

    private void write(KeyValue before, List<AddResponse> sums, PutOptions options) {
        ByteString sum =
                ByteString.copyFromUtf8(Long.toString(sums.get(sums.size() - 1).getValue()));
        Compare isUnchanged = Compare.modRevision(place.key()).equalTo(before.getModRevision());
        Function<Mark, Txn> form = mark -> Txn.when(mark.isUnchanged(), isUnchanged)
                .then(Op.put(place.key(), sum, options), mark.change(ByteString.EMPTY));
        ByteString marks = place.marks();
        (marks == null ? once.runFor(place.key(), form) : once.run(marks, form, () -> false))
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

    private void succeed(List<AddResponse> sums, long revision) {
        for (int i = 0; i < sums.size(); i++) {
            batch.get(i)
                    .sum()
                    .complete(sums.get(i).toBuilder()
                            .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                            .build());
        }
        conflicts = 0;
        next();
    }

    private void pause() {
        long pauseNanos = Conflicts.pauseNanos(++conflicts, System.nanoTime() - attemptedNanos);
        Runnable again = () -> {
            batch.addAll(additions.take(lane));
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
        batch.addAll(additions.takeOrEnd(lane));
        if (!batch.isEmpty()) {
            read();
        }
    }
}
