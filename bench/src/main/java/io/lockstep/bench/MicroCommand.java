package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.text.TextTable;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the JMH benchmarks. */
@Command(
        name = "micro",
        description = "Run the JMH microbenchmarks, and show the time and the allocated memory of each operation.")
final class MicroCommand extends MeasurementCommand {
    private static final String ALLOCATED = "gc.alloc.rate.norm";
    private static final String ALL = "Benchmark\\.";

    @Parameters(
            paramLabel = "PATTERN",
            arity = "0..1",
            showDefaultValue = Visibility.NEVER,
            description = "Run only the benchmarks whose name matches this regular expression, such as Read.")
    String pattern = "";

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Measured time of each benchmark, after 3 s of warm-up.")
    int seconds = 5;

    @Option(
            names = "--json",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description = "Also write JMH's results to this file as JSON.")
    @Nullable
    Path json;

    @Override
    boolean measure() throws RunnerException {
        if (seconds < 1) {
            throw usage("--seconds is " + seconds + "; it must be at least 1");
        }
        requireWritable("--json", json);
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include(pattern.isEmpty() ? ALL : pattern)
                .mode(Mode.AverageTime)
                .timeUnit(TimeUnit.NANOSECONDS)
                .forks(1)
                .warmupIterations(3)
                .warmupTime(TimeValue.seconds(1))
                .measurementIterations(seconds)
                .measurementTime(TimeValue.seconds(1))
                .jvmArgsAppend("-Xmx1g", "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true")
                .verbosity(VerboseMode.SILENT)
                .addProfiler(GCProfiler.class);
        if (json != null) {
            options.resultFormat(ResultFormatType.JSON).result(json.toString());
        }
        Collection<RunResult> results;
        try {
            results = new Runner(options.build()).run();
        } catch (NoBenchmarksException e) {
            throw usage("no benchmark's name matches " + pattern);
        } catch (PatternSyntaxException e) {
            throw usage(pattern + " is not a regular expression: " + e.getDescription());
        }
        TextTable table = new TextTable("piece", "ns", "+-", "allocated bytes");
        for (RunResult result : results) {
            Result<?> time = result.getPrimaryResult();
            Result<?> allocated = result.getSecondaryResults().get(ALLOCATED);
            table.row(
                    nameOf(result.getParams().getBenchmark()),
                    number(time.getScore()),
                    number(time.getScoreError()),
                    allocated == null ? "-" : number(allocated.getScore()));
        }
        printLine(table);
        return true;
    }

    /** Shortens a benchmark's name to class and method, without the suffix "Benchmark". */
    private static String nameOf(String benchmark) {
        String[] parts = benchmark.split("\\.", -1);
        return parts[parts.length - 2].replace("Benchmark", "") + "." + parts[parts.length - 1];
    }

    private static String number(double value) {
        return Double.isNaN(value) ? "-" : figure("%,.0f", value);
    }
}
