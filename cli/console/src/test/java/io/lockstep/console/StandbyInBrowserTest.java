package io.lockstep.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.client.KvClient;
import io.lockstep.client.PutOptions;
import io.lockstep.node.base.relay.TcpRelay;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;

@Tag("full")
final class StandbyInBrowserTest {
    @TempDir
    Path folder;

    private String kv(String line) {
        RunningConsole.Ended ended = RunningConsole.kv(folder, line.replaceFirst("^kv ", ""));
        assertThat(ended.exitCode()).as(line + ": " + ended.output()).isZero();
        return ended.output();
    }

    @Test
    void standby_behindASlowLink_showsWhatItLacks_untilItHasCaughtUp() throws IOException {
        AtomicBoolean isSlow = new AtomicBoolean();
        TcpRelay.Gate byteAMillisecond = bytes -> Thread.sleep(isSlow.get() ? bytes : 0);
        try (Chromium page = new Chromium();
                EmbeddedCluster source = EmbeddedCluster.start(1);
                EmbeddedCluster standby = EmbeddedCluster.start(1);
                KvClient client = KvClient.builder()
                        .endpoints(source.endpoints())
                        .timeout(RunningConsole.TIMEOUT)
                        .build();
                TcpRelay link = new TcpRelay(
                        new InetSocketAddress("127.0.0.1", 0),
                        new InetSocketAddress(
                                "127.0.0.1", URI.create(source.endpoint(0)).getPort()),
                        _ -> Optional.of(new TcpRelay.Gates(_ -> {}, byteAMillisecond, 256)));
                RunningConsole console = new RunningConsole(
                        folder, "console --endpoints " + standby.endpoint(0) + "," + source.endpoint(0))) {
            page.eventually(() -> kv("site follow 127.0.0.1:" + link.port() + " --endpoints " + standby.endpoint(0)));
            page.open(console.link()).sees("Standby", "Healthy", "ms behind");

            isSlow.set(true);
            byte[] value = new byte[1_000_000]; // a quarter of an hour on this link
            new Random(1).nextBytes(value);
            IntStream.range(0, 3)
                    .forEach(n -> client.keys()
                            .put(
                                    ByteString.copyFromUtf8("large/" + n),
                                    ByteString.copyFrom(value),
                                    PutOptions.DEFAULT));

            page.seesIn(".site .badge.warn", "Standby, may lack writes");
            page.eventually(() -> assertThat(page.text("[data-label=Lag]")).isEqualTo("3"))
                    .photograph("slow-link");

            isSlow.set(false);
            page.sees("Healthy")
                    .eventually(() -> assertThat(page.text("[data-label=Lag]")).isEqualTo("0"));
        }
    }

    @Test
    void advice_forAStandbyThatIsDeadOrWiped_worksAsPrinted() throws IOException {
        writeLauncher();
        String b = " --dir lab --site b";
        int port = freePair();
        String greeting = "get greeting --consistency stale --endpoints 127.0.0.1:" + port;
        try (Chromium page = new Chromium()) {
            int first = freePair();
            kv("up --dir lab --client-ports " + first);
            kv("put greeting hello --endpoints 127.0.0.1:" + first);
            kv("up --client-ports " + port + b);
            try (RunningConsole console = new RunningConsole(folder, "console --dir lab")) {
                By kill = By.xpath(
                        "//*[@aria-label='Faults of site b']/button[not(@aria-disabled='true')][normalize-space()='Kill']");
                page.open(console.link()).sees("Standby", "Healthy").click(kill).sees("killed");
                String start = advice(page).photograph("advice").advised("kv up");
                assertThat(start).isEqualTo("kv up" + b);
                page.click("Cluster").click(kill).seesIn(".site .notice", "does not run");
                kv(start);
                page.sees("Healthy").counts(".site .notice", 0);

                kv("down" + b);
                DurableFiles.delete(folder.resolve("lab/sites/b/node1/data"));
                kv("start all" + b);
                page.sees("This standby has lost its data");
                kv(advice(page).advised("kv site follow"));
                page.click("Cluster")
                        .sees("Healthy")
                        .eventually(() -> assertThat(kv(greeting)).contains("hello"));

                kv("down --wipe" + b);
                // The added option only keeps the node off the ports of other tests.
                kv(advice(page).advised("kv up --site b") + " --client-ports " + port);
                page.click("Cluster").sees("Healthy");
                assertThat(kv(greeting)).contains("hello");

                kv("down --wipe" + b);
                kv(advice(page).advised("kv site forget"));
                page.sees("was removed or replaced", "Healthy").click("Cluster").counts(".site", 1);
            }
        } finally {
            RunningConsole.kv(folder, "down --wipe --dir lab");
        }
    }

    private static Chromium advice(Chromium page) {
        return page.click(By.cssSelector(".problems a[href*=standby]"));
    }

    /** Lets {@code kv up} start nodes from this JVM's classes. */
    private void writeLauncher() throws IOException {
        Path launcher = Files.writeString(
                folder.resolve("kv"),
                "#!/bin/sh\nshift\nexec '%s' $LOCKSTEP_JVM_OPTIONS -XX:+UseSerialGC -Xmx256m -cp '%s' io.lockstep.node.Main \"$@\"\n"
                        .formatted(
                                Path.of(System.getProperty("java.home"), "bin", "java"),
                                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        System.setProperty("kv.program", launcher.toString());
    }

    /** Returns a free client port. The peer port, which is the next one, is free too. */
    private static int freePair() {
        return IntStream.generate(TestPortAllocator::take)
                .filter(port -> TestPortAllocator.claim(port + 1))
                .findFirst()
                .orElseThrow();
    }
}
