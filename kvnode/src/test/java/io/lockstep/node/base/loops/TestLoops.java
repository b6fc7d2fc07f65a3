package io.lockstep.node.base.loops;

/** Event loops for tests of components that serve no clients themselves. */
public final class TestLoops {
    /** The loops that all tests share. They are never closed. */
    public static final EventLoops CLIENTS = new EventLoops(1, "test-clients");

    private TestLoops() {}
}
