package io.lockstep.console.consistency;

import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.console.cluster.SingleMemberClient;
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
public final class SteadyReadLoad {
    private static final int READS_A_SECOND = 10;
    private static final int MAX_LEVELS = 4;

    /** This is short because a browser keeps only six calls in flight. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private SteadyReadLoad() {}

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
    public static List<Second> run(SingleMemberClient member, String key, String options) {
        TimedKeyClient timedClient = new TimedKeyClient(
                new SingleMemberClient(member.name(), member.client().withTimeout(TIMEOUT), member.options()), key);
        Map<ConsistencyLevel, List<CompletableFuture<TimedCallResult>>> reads = new LinkedHashMap<>();
        Stream.of(options.split(",", MAX_LEVELS))
                .forEach(option -> reads.put(ConsistencyLevel.parse(option), new ArrayList<>()));
        for (int read = 0; read < READS_A_SECOND; read++) {
            reads.forEach((level, started) -> {
                started.add(timedClient.startRead(level));
                // The levels take turns, so that none waits behind another.
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / READS_A_SECOND / reads.size());
            });
        }
        return reads.entrySet().stream()
                .map(each -> summary(each.getKey(), each.getValue()))
                .toList();
    }

    private static Second summary(ConsistencyLevel level, List<CompletableFuture<TimedCallResult>> reads) {
        List<TimedCallResult> answered = reads.stream()
                .map(InterruptibleWait::await)
                .filter(call -> call.result() != null)
                .sorted(Comparator.comparingDouble(TimedCallResult::latencyMillis))
                .toList();
        Double stalest = answered.stream()
                .flatMap(call -> Stream.ofNullable(call.result()))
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
