package io.lockstep.node.base.admission;

import io.lockstep.node.base.LogTextEscaper;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's budgets, and the record of what its limits have refused. Clients match the text of "too many requests", so only
 * the log and a metric can name the limit. Any thread may call.
 */
public final class AdmissionControl {
    private static final Logger LOG = LoggerFactory.getLogger(AdmissionControl.class);

    /** Each limit, and each reason for a drop, gets at most one line of the log in this time. */
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<RuntimeException> tooManyRequests;
    private final List<Budget> budgets = new CopyOnWriteArrayList<>();
    private final Map<String, Budget> shared = new ConcurrentHashMap<>();
    private final Map<String, Refusals> refusals = new ConcurrentHashMap<>();
    private final Map<DropReason, Refusals> drops = new ConcurrentHashMap<>();
    private final Refusals streamLimits = new Refusals();
    private final ConnectingClients connectingClients = new ConnectingClients();

    /** Written by the threads that refuse, read by the one that serves the metrics. */
    private record Refusals(AtomicLong count, AtomicLong nextLogNanos) {
        Refusals() {
            this(new AtomicLong(), new AtomicLong(System.nanoTime()));
        }

        boolean claimLogLine() {
            long nowNanos = System.nanoTime();
            long dueNanos = nextLogNanos.get();
            return nowNanos - dueNanos >= 0 && nextLogNanos.compareAndSet(dueNanos, nowNanos + LOG_INTERVAL_NANOS);
        }
    }

    /** @param tooManyRequests creates the error of a refused call */
    public AdmissionControl(Supplier<RuntimeException> tooManyRequests) {
        this.tooManyRequests = tooManyRequests;
    }

    /**
     * Creates a budget that lasts as long as the node.
     *
     * @param limit its name in the log, the metric and the manual, such as {@code open_calls}
     */
    public Budget newBudget(String limit, BudgetLimits limits) {
        Budget budget = new Budget(limit, limits, this);
        budgets.add(budget);
        refusalsAt(limit);
        return budget;
    }

    /** Like {@link #newBudget}, but all callers with this name get the same budget. */
    public Budget sharedBudget(String limit, BudgetLimits limits) {
        return shared.computeIfAbsent(limit, name -> newBudget(name, limits));
    }

    public ConnectingClients connectingClients() {
        return connectingClients;
    }

    /** Logs and counts a refusal at a limit with a constant name, and returns the error for the client. */
    public RuntimeException refuse(String limit, ClientId client) {
        report(limit, client);
        return tooManyRequests.get();
    }

    /** Logs and counts a refusal whose error the caller creates. */
    public void report(String limit, ClientId client) {
        Refusals at = refusalsAt(limit);
        long count = at.count.incrementAndGet();
        if (at.claimLogLine()) {
            LOG.warn(
                    "too many requests: the limit {} refused a call of {} ({} since the start); see docs/use/limits.md",
                    limit,
                    LogTextEscaper.of(client.toString()),
                    count);
        }
    }

    /**
     * Logs that this member ends a call, stream or connection. Clients come and go, so that is a warning only
     * if the operator can do something about it.
     *
     * @param client its {@link ClientId} or its address
     */
    public void reportDrop(DropReason reason, @Nullable Object client) {
        Refusals at = drops.computeIfAbsent(reason, first -> new Refusals());
        long count = at.count.incrementAndGet();
        if (at.claimLogLine()) {
            String line = "dropped a call or connection of {}: {} ({} since the start); {}";
            if (reason.remedy == null) {
                LOG.info(line, nameOf(client), reason.text, count, "see docs/use/limits.md");
            } else {
                LOG.warn(line, nameOf(client), reason.text, count, reason.remedy);
            }
        }
    }

    /** Logs and counts that the connection of this client stays at its limit of streams. */
    public void reportStreamLimit(@Nullable Object client, int maxStreams) {
        long count = streamLimits.count.incrementAndGet();
        if (streamLimits.claimLogLine()) {
            LOG.warn(
                    "the connection of {} stays at its limit of {} streams, so its further calls wait at the client ({} since the start); use more connections, or raise --max-concurrent-streams",
                    nameOf(client),
                    maxStreams,
                    count);
        }
    }

    /** Returns how often a connection was reported for its limit of streams. */
    public long streamLimitCount() {
        return streamLimits.count.get();
    }

    private static String nameOf(@Nullable Object client) {
        return LogTextEscaper.of(Objects.toString(client, "a local client"));
    }

    /** Returns how many drops were reported for this reason. */
    public long dropCount(DropReason reason) {
        Refusals at = drops.get(reason);
        return at == null ? 0 : at.count.get();
    }

    private Refusals refusalsAt(String limit) {
        return refusals.computeIfAbsent(limit, name -> new Refusals());
    }

    /** Passes on the name of each limit, and how many calls it has refused. */
    public void forEachLimit(ObjLongConsumer<String> refused) {
        refusals.forEach((limit, at) -> refused.accept(limit, at.count.get()));
    }

    /** Refuses the waiting calls whose time is up. The node's clock calls this. */
    public void onTick() {
        budgets.forEach(Budget::onTick);
    }
}
