package io.lockstep.cli.walk;

/** What an oracle has found. It ends the walk. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String rule;

    /** @param rule the oracle and the broken promise, in the same words each time */
    Violation(String rule, String details) {
        super(rule + ": " + details);
        this.rule = rule;
    }

    String rule() {
        return rule;
    }
}
