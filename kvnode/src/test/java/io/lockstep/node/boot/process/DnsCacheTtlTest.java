package io.lockstep.node.boot.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class DnsCacheTtlTest {
    @TempDir
    Path directory;

    /** In a JVM of its own, since the cache belongs to the process. */
    @Test
    void memberThatMoves_isFoundWithinSeconds() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "");
        Process lookUps = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        DnsCacheTtlTest.class.getName(),
                        hosts.toString())
                .inheritIO()
                .start();
        try {
            assertThat(lookUps.waitFor(9, TimeUnit.SECONDS))
                    .as("ended before Java's own cache would")
                    .isTrue();
            assertThat(lookUps.exitValue()).isZero();
        } finally {
            lookUps.destroyForcibly();
        }
    }

    /** Ends when the member was found at its first address, and then at its second. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        DnsCacheTtl.shorten();
        find("member");
        for (String address : new String[] {"127.0.0.1", "127.0.0.2"}) {
            Files.writeString(Path.of(arguments[0]), address + " member\n");
            while (!find("member").equals(address)) {
                Thread.sleep(50);
            }
        }
    }

    private static String find(String host) {
        try {
            return InetAddress.getByName(host).getHostAddress();
        } catch (UnknownHostException e) {
            return "";
        }
    }
}
