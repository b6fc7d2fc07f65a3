package io.lockstep.harness.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * A Java agent that puts this module on the class path of a node, even if a launcher starts it, so that the node finds
 * {@link ReadPauseInjector}. The JVM does that for the class path in an agent's manifest; the agent itself has nothing to do.
 */
public final class ClassPathAgent {
    private ClassPathAgent() {}

    /** Writes the agent into a folder, and returns the JVM option that loads it. */
    public static String option(Path folder) throws IOException {
        Path jar = folder.resolve("agent.jar").toAbsolutePath();
        if (!Files.exists(jar)) {
            Manifest manifest = new Manifest();
            Attributes main = manifest.getMainAttributes();
            main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
            main.putValue("Premain-Class", ClassPathAgent.class.getName());
            main.put(
                    Attributes.Name.CLASS_PATH,
                    ClassPathAgent.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toString());
            new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        }
        return "-javaagent:" + jar;
    }

    public static void premain(String arguments) {}
}
