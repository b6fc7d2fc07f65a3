package io.lockstep.jepsen.recipe.managed;

import java.util.SplittableRandom;

/** What the handler does with an item. An item's value begins with it. */
enum Job {
    /** It finishes the item. */
    EASY,
    /** It throws at the first attempt. */
    FLAKY,
    /** It always throws, so the item must become a dead letter. */
    HOPELESS;

    static Job pick(SplittableRandom random) {
        return switch (random.nextInt(5)) {
            case 0 -> HOPELESS;
            case 1 -> FLAKY;
            default -> EASY;
        };
    }

    static Job of(String value) {
        return valueOf(value.substring(0, value.indexOf('-')));
    }

    /** The value of an item with this job. */
    String named(String name) {
        return this + "-" + name;
    }

    /** @param attempt the first is 1 */
    boolean failsAt(int attempt) {
        return this == HOPELESS || (this == FLAKY && attempt == 1);
    }
}
