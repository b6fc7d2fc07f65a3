package io.lockstep.node.boot.process;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.datadir.directory.NativeLibraries;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd once the member is serving, for services of {@code Type=notify}. So {@code systemctl restart}
 * returns when it is safe to restart the next member.
 *
 * <p>A member without a majority keeps asking systemd for more time. Otherwise systemd would restart it, which
 * does not help and interrupts its stale reads.
 */
final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final Duration ATTEMPT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final String READY = "READY=1\nSTATUS=";

    private SystemdNotifier() {}

    /** Returns at once. Does nothing unless systemd has started this process. */
    static void reportWhenServing(Node node, Map<String, String> environment) {
        String socket = environment.getOrDefault("NOTIFY_SOCKET", "");
        if (!socket.isEmpty()) {
            DaemonThreads.newThread(() -> report(node, socket), "lockstep-systemd")
                    .start();
        }
    }

    private static void report(Node node, String socket) {
        try {
            NativeLibraries.prepareJna();
            SystemdNotifySocket systemd = new SystemdNotifySocket(socket);
            systemd.send(waiting(node));
            while (!serves(node)) {
                Thread.sleep(PAUSE.toMillis());
                systemd.send(waiting(node));
            }
            systemd.send(READY);
        } catch (IOException e) {
            LOG.warn("systemd can't be notified at {}, and may stop this node: {}", socket, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String waiting(Node node) {
        String bootstrap = node.bootstrapWait();
        return "STATUS=" + (bootstrap.isEmpty() ? "waiting for a majority of the members" : bootstrap)
                + "\nEXTEND_TIMEOUT_USEC=60000000";
    }

    private static boolean serves(Node node) throws InterruptedException {
        try {
            node.awaitCluster(System.nanoTime() + ATTEMPT.toNanos()).get();
            return !node.isCatchingUp();
        } catch (ExecutionException notYet) {
            return false;
        }
    }
}
