package io.lockstep.node;

import io.lockstep.node.boot.process.DedicatedJvm;
import io.lockstep.node.boot.process.NodeProcess;

/** The entry point of a node's process. Only this class may end the process. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        // Must be set before any class of JRaft or protobuf loads: see the flag in the parent pom.
        if (System.getProperty("com.google.protobuf.use_unsafe_pre22_gencode") == null) {
            System.setProperty("com.google.protobuf.use_unsafe_pre22_gencode", "true");
        }
        int code = DedicatedJvm.runNode(arguments);
        if (code == NodeProcess.EXIT_FATAL) {
            // Shutdown hooks would close the node, which may hang on the part that is broken.
            Runtime.getRuntime().halt(code);
        }
        System.exit(code);
    }
}
