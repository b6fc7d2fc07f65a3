package io.lockstep.jepsen.recipe;

import io.lockstep.client.Counter;
import java.util.ArrayList;
import java.util.List;

/** Adds to a counter and reads it, on its own thread. */
final class CounterUser implements Runnable {
    private static final String NAME = "counter";
    private static final int MAX_AMOUNT = 9;
    private static final int PAUSE_MILLIS = 40;
    private static final int ONE_IN_SO_MANY_READS = 5;

    private final Workplace place;
    private final Counter counter;
    private final List<Addition> additions = new ArrayList<>(); // written by this thread, read after it has ended

    CounterUser(Workplace place) {
        this.place = place;
        this.counter = place.keys().counter(NAME);
    }

    List<Addition> additions() {
        return additions;
    }

    @Override
    public void run() {
        place.repeat(() -> {
            place.pauseUpTo(PAUSE_MILLIS);
            if (place.oneIn(ONE_IN_SO_MANY_READS)) {
                read();
            } else {
                int amount = 1 + place.random().nextInt(MAX_AMOUNT);
                additions.add(Addition.of(amount, () -> counter.add(amount)));
            }
        });
    }

    /** Records a read of the counter. After the last addition, a read must show the sum of all. */
    void read() {
        additions.add(Addition.of(0, counter::get));
    }
}
