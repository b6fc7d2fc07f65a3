package io.lockstep.jepsen.recipe.managed;

import io.lockstep.jepsen.recipe.Added;
import io.lockstep.jepsen.recipe.Addition;
import io.lockstep.jepsen.recipe.Workplace;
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

    private final Workplace place;
    private final List<Addition> additions =
            new CopyOnWriteArrayList<>(); // both lists: written by this thread, read by the owner
    private final List<Added> calls = new CopyOnWriteArrayList<>();

    UpdateUser(Workplace place) {
        this.place = place;
    }

    List<Addition> additions() {
        return additions;
    }

    List<Added> calls() {
        return calls;
    }

    @Override
    public void run() {
        place.repeat(() -> {
            place.pauseUpTo(PAUSE_MILLIS);
            int amount = 1 + place.random().nextInt(MAX_AMOUNT);
            String call = place.name() + "-" + calls.size();
            Addition addition = Addition.of(amount, () -> add(amount, call));
            additions.add(addition);
            calls.add(new Added(call, addition.sentNanos(), addition.answeredNanos(), addition.outcome()));
        });
    }

    private long add(int amount, String call) {
        return numberIn(place.keys().update(KEY, before -> Optional.of((numberIn(before) + amount) + " " + call)));
    }

    /** Records a read of the number. After the last addition, a read must show the sum of all. */
    void read() {
        additions.add(Addition.of(0, () -> numberIn(place.keys().get(KEY))));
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
