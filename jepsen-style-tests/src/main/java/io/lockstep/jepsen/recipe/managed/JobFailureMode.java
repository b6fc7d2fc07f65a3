package io.lockstep.jepsen.recipe.managed;

import java.util.SplittableRandom;

/** Whether and when the handler fails on an item. Each item's value begins with the name of its constant. */
enum JobFailureMode {
    /** The handler finishes the item. */
    EASY,
    /** The handler throws at the first attempt. */
    FLAKY,
    /** The handler always throws, so the item must become a dead letter. */
    HOPELESS;

    static JobFailureMode pick(SplittableRandom random) {
        return switch (random.nextInt(5)) {
            case 0 -> HOPELESS;
            case 1 -> FLAKY;
            default -> EASY;
        };
    }

    static JobFailureMode of(String value) {
        return valueOf(value.substring(0, value.indexOf('-')));
    }

    /** Returns the value of an item with this failure mode. */
    String named(String name) {
        return this + "-" + name;
    }

    /** @param attempt counted from 1 */
    boolean failsAt(int attempt) {
        return this == HOPELESS || (this == FLAKY && attempt == 1);
    }
}
