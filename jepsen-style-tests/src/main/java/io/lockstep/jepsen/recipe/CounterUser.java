package io.lockstep.jepsen.recipe;

import java.util.ArrayList;
import java.util.List;

/** Adds to a counter and reads it, on its own thread. */
final class CounterUser implements Runnable {
    private static final String NAME = "counter";
    private static final int MAX_AMOUNT = 9;
    private static final int PAUSE_MILLIS = 40;
    private static final int ONE_IN_SO_MANY_READS = 5;

    private final RecipeUserContext context;
    private final List<CounterCall> additions = new ArrayList<>(); // written by this thread, read after it has ended

    CounterUser(RecipeUserContext context) {
        this.context = context;
    }

    List<CounterCall> additions() {
        return additions;
    }

    @Override
    public void run() {
        context.repeat(() -> {
            context.pauseUpTo(PAUSE_MILLIS);
            if (context.oneIn(ONE_IN_SO_MANY_READS)) {
                read();
            } else {
                int amount = 1 + context.random().nextInt(MAX_AMOUNT);
                additions.add(CounterCall.of(amount, () -> context.keys().add(NAME, amount)));
            }
        });
    }

    /** Records a read of the counter. After the last addition, a read must show the sum of all. */
    void read() {
        additions.add(CounterCall.of(
                0, () -> context.keys().get(NAME).map(Long::parseLong).orElse(0L)));
    }
}
