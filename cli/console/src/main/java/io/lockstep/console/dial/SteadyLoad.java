package io.lockstep.console.dial;

import io.lockstep.cli.command.Waiting;
import io.lockstep.console.cluster.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends one second of reads at several consistency levels at once. The page requests each second separately, so the
 * load ends when the page is closed.
 */
public final class SteadyLoad {
    private static final int READS_A_SECOND = 10;
    private static final int MAX_LEVELS = 4;

    /** This is short because a browser keeps only six calls in flight. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private SteadyLoad() {}

    /**
     * @param latencyMillis the median of the answered reads; null if there is none
     * @param stalenessMillis the largest proven bound; null if there is none
     */
    public record Second(
            String level,
            int sent,
            int answered,
            @Nullable Double latencyMillis,
            @Nullable Double stalenessMillis) {}

    /** @param options values of {@code --consistency}, separated by commas */
    public static List<Second> run(Target member, String key, String options) {
        Dial dial = new Dial(new Target(member.name(), member.client().withTimeout(TIMEOUT), member.options()), key);
        Map<Level, List<CompletableFuture<Answer>>> reads = new LinkedHashMap<>();
        Stream.of(options.split(",", MAX_LEVELS)).forEach(option -> reads.put(Level.parse(option), new ArrayList<>()));
        for (int read = 0; read < READS_A_SECOND; read++) {
            reads.forEach((level, started) -> {
                started.add(dial.startRead(level));
                // The levels take turns, so that none waits behind another.
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / READS_A_SECOND / reads.size());
            });
        }
        return reads.entrySet().stream()
                .map(each -> summary(each.getKey(), each.getValue()))
                .toList();
    }

    private static Second summary(Level level, List<CompletableFuture<Answer>> reads) {
        List<Answer> answered = reads.stream()
                .map(Waiting::on)
                .filter(answer -> answer.result() != null)
                .sorted(Comparator.comparingDouble(Answer::latencyMillis))
                .toList();
        Double stalest = answered.stream()
                .flatMap(answer -> Stream.ofNullable(answer.result()))
                .flatMap(result -> Stream.ofNullable(result.stalenessMillis()))
                .max(Double::compare)
                .orElse(null);
        return new Second(
                level.name(),
                reads.size(),
                answered.size(),
                answered.isEmpty() ? null : answered.get(answered.size() / 2).latencyMillis(),
                stalest);
    }
}
