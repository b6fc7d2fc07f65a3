package io.lockstep.cli.output;

/** Thrown if a response can't be printed in the requested format, such as a single value as a table. */
public final class UnsupportedOutputFormat extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnsupportedOutputFormat() {
        super("-w table is only for \"endpoint\" and \"member list\": use simple, json or fields here");
    }

    UnsupportedOutputFormat(String message) {
        super(message);
    }
}
