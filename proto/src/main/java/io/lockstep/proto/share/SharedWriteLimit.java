package io.lockstep.proto.share;

/** The limit of a write below a shared prefix, which the server enforces and dry runs predict. */
public final class SharedWriteLimit {
    /** The most bytes of a key and its value together. */
    public static final int MAX_BYTES = 4 << 20;

    private SharedWriteLimit() {}
}
