package io.lockstep.cli.admin;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "perf",
        description = "Writes at a fixed rate for a minute, and reports whether the cluster keeps up.",
        footer = {
            "",
            "Load s is 150 writes/s with up to 50 in flight; m is 1000 with 200; l is 8000 with 500; xl is 15000 with"
                    + " 1000. The check passes if no write fails, 90 percent of the rate is reached, no write takes more"
                    + " than 500 ms, and the standard deviation of the latency is at most 100 ms. The keys are deleted"
                    + " afterwards.",
            "",
            "Examples:",
            "  kv check perf",
            "  kv check perf --load m --auto-compact --auto-defrag"
        })
final class CheckPerfCommand extends ClientCommand {
    private static final double LEAST_SHARE = 0.9;
    private static final double SLOWEST_SECONDS = 0.5;
    private static final double DEVIATION_SECONDS = 0.1;
    /** The timeout for the clean-up, since compaction and defragmentation can be slow. */
    private static final Duration UPKEEP = Duration.ofMinutes(10);

    @Option(
            names = "--load",
            paramLabel = "LOAD",
            defaultValue = "s",
            description = "The size of the load: s (small), m (medium), l (large) or xl (xLarge). Default: s.")
    String load = "s";

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            defaultValue = "/etcdctl-check-perf/",
            description = "The prefix of the test keys. No key may have it yet. Default: /etcdctl-check-perf/.")
    String prefix = "";

    @Option(names = "--auto-compact", description = "Compact the history afterwards.")
    boolean compacts;

    @Option(names = "--auto-defrag", description = "Defragment each endpoint afterwards.")
    boolean defragments;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = DurationConverter.class,
            description = "How long to write. Default: 60s.")
    Duration duration = Duration.ofSeconds(60);

    CheckPerfCommand(Console console) {
        super(console);
    }

    private PerfCheckLoadGenerator.Size size() {
        return switch (load) {
            case "s", "small" -> new PerfCheckLoadGenerator.Size(150, 50);
            case "m", "medium" -> new PerfCheckLoadGenerator.Size(1_000, 200);
            case "l", "large" -> new PerfCheckLoadGenerator.Size(8_000, 500);
            case "xl", "xLarge" -> new PerfCheckLoadGenerator.Size(15_000, 1_000);
            default -> throw CommandFailed.usage("--load " + RawArgumentBytes.quoted(load) + " is none of s, m, l, xl");
        };
    }

    @Override
    public void check() {
        size();
        if (prefix.isEmpty()) {
            throw CommandFailed.usage("--prefix is empty: all keys would be deleted afterwards");
        }
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        ByteString keys = RawArgumentBytes.of(prefix);
        GetOptions one = GetOptions.DEFAULT.withPrefix().keysOnly().limit(1);
        if (InterruptibleWait.await(client.raw().range(one.toRequest(keys))).getKvsCount() > 0) {
            throw CommandFailed.usage("prefix \"" + RawArgumentBytes.text(prefix)
                    + "\" has keys: they would be deleted. Give another --prefix, or see \"kv del --prefix\"");
        }
        PerfCheckLoadGenerator.Outcome seen;
        Thread cleanUp = new Thread(() -> delete(client, keys));
        Runtime.getRuntime().addShutdownHook(cleanUp);
        try (ProgressIndicator progress = ProgressIndicator.of(console(), "writing")) {
            seen = new PerfCheckLoadGenerator(client, keys, size())
                    .run(duration, second -> progress.count(second, duration.toSeconds(), "seconds"));
        } finally {
            InterruptibleWait.removeShutdownHook(cleanUp);
            upkeep(client, delete(client, keys).getHeader().getRevision(), out);
        }
        return verdict(seen, out);
    }

    private static DeleteRangeResponse delete(KvClient client, ByteString keys) {
        KeyRange range = KeyRange.prefix(keys);
        DeleteRangeRequest all = DeleteRangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .build();
        return InterruptibleWait.await(client.withTimeout(UPKEEP).raw().delete(all));
    }

    private void upkeep(KvClient client, long revision, OutputBuffer out) {
        KvClient withLongTimeout = client.withTimeout(UPKEEP);
        if (compacts) {
            out.line("Compacting with revision " + revision);
            InterruptibleWait.await(withLongTimeout.maintenance().compact(revision, true));
            out.line("Compacted with revision " + revision);
        }
        if (defragments) {
            connection.endpoints(console()).forEach((name, endpoint) -> {
                out.line("Defragmenting \"" + name + "\"");
                InterruptibleWait.await(withLongTimeout.maintenance().defragment(endpoint));
                out.line("Defragmented \"" + name + "\"");
            });
        }
    }

    private int verdict(PerfCheckLoadGenerator.Outcome seen, OutputBuffer out) {
        boolean passes = seen.errors().isEmpty();
        if (!passes) {
            out.line("FAIL: too many errors");
            seen.errors().forEach((error, count) -> out.line("FAIL: ERROR(" + error + ") -> " + count));
        }
        long throughput = (long) seen.perSecond() + 1;
        boolean fast = seen.perSecond() / size().writesPerSecond() > LEAST_SHARE;
        out.line(
                fast
                        ? "PASS: Throughput is " + throughput + " writes/s"
                        : "FAIL: Throughput too low: " + throughput + " writes/s");
        boolean prompt = seen.slowestSeconds() <= SLOWEST_SECONDS;
        out.line((prompt ? "PASS: Slowest request took " : "Slowest request took too long: ")
                + seconds(seen.slowestSeconds()));
        boolean even = seen.deviationSeconds() <= DEVIATION_SECONDS;
        out.line((even ? "PASS: Stddev is " : "Stddev too high: ") + seconds(seen.deviationSeconds()));
        passes &= fast && prompt && even;
        out.line(passes ? "PASS" : "FAIL");
        return passes ? CommandFailed.DONE : CommandFailed.FAILED;
    }

    private static String seconds(double value) {
        return String.format(Locale.ROOT, "%fs", value);
    }
}
