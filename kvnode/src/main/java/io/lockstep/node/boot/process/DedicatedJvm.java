package io.lockstep.node.boot.process;

/** Prepares a JVM that runs nothing but one node. */
public final class DedicatedJvm {
    private DedicatedJvm() {}

    /** Returns the exit code of {@link NodeProcess}. */
    public static int runNode(String... arguments) {
        Runnable logCompilerTrouble = JitCompilerPriority.lower();
        DnsCacheTtl.shorten();
        return NodeProcess.run(logCompilerTrouble, arguments);
    }
}
