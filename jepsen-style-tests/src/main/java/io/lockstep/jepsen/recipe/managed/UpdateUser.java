package io.lockstep.jepsen.recipe.managed;

import io.lockstep.jepsen.recipe.CounterCall;
import io.lockstep.jepsen.recipe.EnqueueAttempt;
import io.lockstep.jepsen.recipe.RecipeUserContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Adds to a number with {@code update}, on its own thread. Each value also names its call, so the log shows how often
 * each call was applied.
 */
final class UpdateUser implements Runnable {
    static final String KEY = "updated";

    private static final int MAX_AMOUNT = 9;
    private static final int PAUSE_MILLIS = 100;

    private final RecipeUserContext context;
    private final List<CounterCall> additions =
            new CopyOnWriteArrayList<>(); // both lists: written by this thread, read by the owner
    private final List<EnqueueAttempt> calls = new CopyOnWriteArrayList<>();

    UpdateUser(RecipeUserContext context) {
        this.context = context;
    }

    List<CounterCall> additions() {
        return additions;
    }

    List<EnqueueAttempt> calls() {
        return calls;
    }

    @Override
    public void run() {
        context.repeat(() -> {
            context.pauseUpTo(PAUSE_MILLIS);
            int amount = 1 + context.random().nextInt(MAX_AMOUNT);
            String call = context.name() + "-" + calls.size();
            CounterCall counterCall = CounterCall.of(amount, () -> add(amount, call));
            additions.add(counterCall);
            calls.add(new EnqueueAttempt(
                    call, counterCall.sentNanos(), counterCall.answeredNanos(), counterCall.outcome()));
        });
    }

    private long add(int amount, String call) {
        return numberIn(context.keys().update(KEY, before -> Optional.of((numberIn(before) + amount) + " " + call)));
    }

    /** Records a read of the number. After the last addition, a read must show the sum of all. */
    void read() {
        additions.add(CounterCall.of(0, () -> numberIn(context.keys().get(KEY))));
    }

    private static long numberIn(Optional<String> value) {
        return value.map(text -> Long.parseLong(text.substring(0, text.indexOf(' '))))
                .orElse(0L);
    }

    /** Returns the name of the call that wrote this value. */
    static String callIn(String value) {
        return value.substring(value.indexOf(' ') + 1);
    }
}
