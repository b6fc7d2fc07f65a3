package io.lockstep.cli.output;

/** Thrown if a response can't be printed in the requested format, such as a single value as a table. */
public final class NoTable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoTable() {
        super("-w table is only for \"endpoint\" and \"member list\": use simple, json or fields here");
    }

    NoTable(String message) {
        super(message);
    }
}
