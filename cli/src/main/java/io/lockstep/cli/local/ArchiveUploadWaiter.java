package io.lockstep.cli.local;

import io.lockstep.cli.admin.ArchiveLagWarning;
import io.lockstep.cli.usage.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Waits until a local cluster's first upload to its archive has succeeded or failed. It reads the metrics, which need
 * no log-in.
 */
record ArchiveUploadWaiter(LocalCluster cluster, ReadinessCheck readiness) {
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int CALL_MILLIS = 2_000;

    enum Outcome {
        WRITTEN,
        FAILED,
        UNKNOWN
    }

    Outcome await(Duration timeout) {
        long deadline = System.nanoTime() + Math.min(MAX_WAIT_NANOS, timeout.toNanos());
        Outcome outcome = outcome();
        for (; outcome == Outcome.UNKNOWN && System.nanoTime() - deadline < 0; outcome = outcome()) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return outcome;
    }

    private Outcome outcome() {
        StringBuilder pages = new StringBuilder();
        cluster.nodes().stream().filter(LocalNode::isUp).forEach(node -> pages.append(metrics(node)));
        return isPositive("complete_until_seconds", pages)
                ? Outcome.WRITTEN
                : isPositive("failures_total", pages) ? Outcome.FAILED : Outcome.UNKNOWN;
    }

    private static boolean isPositive(String metric, CharSequence pages) {
        return Pattern.compile("(?m)^lockstep_archive_" + metric + " [1-9]")
                .matcher(pages)
                .find();
    }

    private static String metrics(LocalNode node) {
        try {
            URLConnection call =
                    URI.create("http://" + node.endpoint() + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
            call.setConnectTimeout(CALL_MILLIS);
            call.setReadTimeout(CALL_MILLIS);
            try (InputStream in = call.getInputStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException silent) {
            return "";
        }
    }

    /** Returns what is wrong with the archive now; empty if nothing is known to be. */
    String problem(Outcome outcome) {
        try {
            return ArchiveLagWarning.of(
                    readiness.statuses(), at -> cluster.nodes().get(at).name());
        } catch (CommandFailed needsUser) {
            return outcome == Outcome.FAILED
                    ? "the archive fails: see " + cluster.site().command("status")
                    : "";
        }
    }
}
