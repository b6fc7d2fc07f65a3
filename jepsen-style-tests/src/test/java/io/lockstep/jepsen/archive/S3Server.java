package io.lockstep.jepsen.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.network.Relay;
import io.lockstep.harness.process.ServerProcess;
import io.lockstep.jepsen.run.Machine;
import io.lockstep.node.ports.SparePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** A real S3 server on 127.0.0.1, behind a relay that can be slow, hang, or refuse. RCLONE_BIN names the program. */
final class S3Server implements AutoCloseable {
    static final String BUCKET = "backups";
    static final String KEY_ID = "tester";
    static final String SECRET = "only-for-tests";

    enum Condition {
        SOUND,
        SLOW,
        HANGS,
        REFUSES
    }

    volatile Condition condition = Condition.SOUND;

    private final ServerProcess process;
    private final Relay relay;

    /** Also gives this JVM the credentials. They are the first that the SDK looks for, so it searches nowhere else. */
    S3Server(Path data, Path log) throws IOException, InterruptedException {
        String program = System.getenv("RCLONE_BIN");
        Machine.require(program != null, "RCLONE_BIN does not name an rclone 1.65 or later");
        Files.createDirectories(data.resolve(BUCKET));
        int port = SparePorts.take();
        process = ServerProcess.start(
                new ProcessBuilder(
                        program,
                        "serve",
                        "s3",
                        data.toString(),
                        "--config=",
                        "--addr=127.0.0.1:" + port,
                        "--auth-key=" + KEY_ID + "," + SECRET),
                log);
        assertThat(process.awaitReady(() -> answers(port), Duration.ofMinutes(1)))
                .as(process.logTail())
                .isTrue();
        relay = new Relay(
                new InetSocketAddress("127.0.0.1", 0),
                new InetSocketAddress("127.0.0.1", port),
                accepted -> condition == Condition.REFUSES
                        ? Optional.empty()
                        : Optional.of(new Relay.Gates(this::pass, this::pass)));
        System.setProperty("aws.accessKeyId", KEY_ID);
        System.setProperty("aws.secretAccessKey", SECRET);
    }

    private static boolean answers(int port) {
        try (Socket unused = new Socket("127.0.0.1", port)) {
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    private void pass(int bytes) throws InterruptedException {
        while (condition == Condition.HANGS) {
            Thread.sleep(50);
        }
        if (condition == Condition.REFUSES) {
            throw new InterruptedException("ends the connection");
        }
        Thread.sleep(condition == Condition.SLOW ? 500 + bytes / 20 : 0);
    }

    String url(String bucket) {
        return "s3://" + bucket + "/prod?region=test&endpoint=http://127.0.0.1:" + relay.port();
    }

    @Override
    public void close() {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        condition = Condition.REFUSES;
        relay.close();
        process.kill();
    }
}
