package io.lockstep.node.base.admission;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides when a client is too slow, and drops it.
 *
 * <p><b>Problem.</b> While the node waits for a client to send or to read, that client holds memory, disk space or a place
 * among the open calls. A thin link must not cost a client its call, but a client that has stopped must not keep others out.
 *
 * <p><b>Progress</b> is a counter that grows while bytes move. A client is <i>silent</i> while its counter stands still.
 * There are two rules, and each {@link Kind} of wait has its figures for them:
 *
 * <ol>
 *   <li>A wait ends once its client has been silent for the timeout. While others lack what it holds, progress does not
 *       extend the timeout.
 *   <li>While memory is short, the clients that have been silent for a much shorter time are dropped, until enough is free.
 * </ol>
 *
 * <p>This class has no thread and no clock. Any thread may begin and end waits, and one thread ticks.
 */
public final class SlowClients {
    /** The interval of {@link #onTick}. Rule 2 counts ticks, so that a pause of this process is not blamed on the clients. */
    public static final Duration TICK = Duration.ofMillis(100);

    private static final Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);

    /** What the node waits for, and after how much silence a shortage drops the client. */
    public enum Kind {
        REQUEST(DropReason.SLOW_REQUEST, NEVER),
        JSON_REQUEST(DropReason.SLOW_REQUEST, NEVER),
        FIRST_REQUEST(DropReason.UNUSED_STREAM, NEVER),
        RESPONSE(DropReason.UNREAD_RESPONSE, Duration.ofSeconds(2)),
        JSON_RESPONSE(DropReason.UNREAD_RESPONSE, NEVER),
        STREAM(DropReason.UNREAD_STREAM, NEVER),
        EVENTS(DropReason.UNREAD_EVENTS, Duration.ofSeconds(5)),
        JSON_MEMORY(DropReason.JSON_MEMORY, TICK),
        FRAME(DropReason.INCOMPLETE_FRAME, Duration.ofSeconds(2)),
        SEND_BUFFER(DropReason.SEND_BUFFERS, Duration.ZERO);

        private final DropReason reason;
        private final long stallNanos;

        Kind(DropReason reason, Duration stall) {
            this.reason = reason;
            this.stallNanos = stall.toNanos();
        }

        public boolean isStalled(long silentNanos) {
            return silentNanos >= stallNanos;
        }
    }

    /** The timeouts that follow from the port's limits. That of a response grows by itself for each 64 MiB. */
    public record Timeouts(
            Duration request, Duration jsonRequest, Duration response, Duration jsonResponse, Duration stream) {}

    /**
     * What others lack.
     *
     * @param bytes how much should be freed; nothing is short unless this is positive
     * @param waiting the clients that wait for it, if they are known. Nobody is dropped for the sake of a stalled client
     */
    public record Shortage(long bytes, Set<?> waiting) {
        public static Shortage of(long bytes) {
            return new Shortage(bytes, Set.of());
        }
    }

    /** Something that a client holds, as rule 2 sees it. */
    public interface Holder {
        /** Equal for all that one client holds. */
        Object client();

        long heldBytes();

        long silentNanos();

        void drop();
    }

    private final Timeouts timeouts;
    private final AdmissionControl admission;
    private final Map<Kind, Table> tables = new EnumMap<>(Kind.class);

    /** The waits of one kind, oldest first. Its lock is between the threads that serve clients and the one that ticks. */
    private static final class Table {
        final Set<Wait> waits = new LinkedHashSet<>();
        long heldBytes;
        volatile Supplier<Shortage> shortage = () -> Shortage.of(0);
    }

    public SlowClients(Timeouts timeouts, AdmissionControl admission) {
        this.timeouts = timeouts;
        this.admission = admission;
        Stream.of(Kind.values()).forEach(kind -> tables.put(kind, new Table()));
    }

    private double timeoutNanos(Wait wait, boolean isShort) {
        Duration timeout = switch (wait.kind) {
            case REQUEST -> timeouts.request();
            case JSON_REQUEST -> timeouts.jsonRequest();
            // etcd's client opens its keep-alive stream long before it needs it.
            case FIRST_REQUEST -> isShort ? Duration.ofMinutes(1) : NEVER;
            case RESPONSE -> wait.hasTimeout ? timeouts.response() : NEVER;
            case JSON_RESPONSE -> timeouts.jsonResponse();
            case STREAM -> timeouts.stream();
            case EVENTS, JSON_MEMORY, FRAME, SEND_BUFFER -> NEVER;
        };
        return timeout.toNanos() * (1 + wait.heldBytes() / (double) (64 << 20));
    }

    /** Sets how the ticking thread finds out whether others lack what the waits of this kind hold. */
    public void measure(Kind kind, Supplier<Shortage> shortage) {
        table(kind).shortage = shortage;
    }

    /** Returns what all waits of this kind hold. */
    public long heldBytes(Kind kind) {
        Table table = table(kind);
        synchronized (table) {
            return table.heldBytes;
        }
    }

    private Table table(Kind kind) {
        return Objects.requireNonNull(tables.get(kind));
    }

    /**
     * Returns a wait that has not begun.
     *
     * @param client its {@link ClientId} or its address
     * @param progress read by the ticking thread
     * @param drop ends the call or the connection, and learns whether its client is stalled. Runs on any thread, and must not block
     */
    public Wait newWait(Kind kind, Object client, LongSupplier progress, Consumer<Boolean> drop) {
        return new Wait(kind, client, progress, drop);
    }

    /** Applies both rules to all waits. */
    public void onTick(long nowNanos) {
        tables.forEach((kind, table) -> {
            Shortage shortage = table.shortage.get();
            List<Wait> waits;
            synchronized (table) {
                waits = new ArrayList<>(table.waits);
            }
            waits.removeIf(wait -> wait.dropIfLate(nowNanos, shortage.bytes() > 0));
            if (shortage.bytes() > 0) {
                reclaim(kind, waits, shortage);
            }
        });
    }

    /**
     * Applies rule 2, and returns the bytes that it has freed. The owners of memory that can't wait for a tick call this
     * themselves.
     */
    public static long reclaim(Kind kind, Collection<? extends Holder> holders, Shortage shortage) {
        List<Holder> stalled = stalled(kind, holders);
        Set<Object> clients = stalled.stream().map(Holder::client).collect(Collectors.toSet());
        if (!shortage.waiting().isEmpty() && clients.containsAll(shortage.waiting())) {
            return 0;
        }
        long freed = 0;
        for (int i = 0; i < stalled.size() && freed < shortage.bytes(); i++) {
            freed += stalled.get(i).heldBytes();
            stalled.get(i).drop();
        }
        return freed;
    }

    /** Like the other {@code reclaim}, for memory that holders share. It drops those that are still in the way. */
    public static <H extends Holder> void reclaim(Kind kind, Collection<H> holders, Predicate<H> isInTheWay) {
        for (H holder : SlowClients.<H>stalled(kind, holders)) {
            if (isInTheWay.test(holder)) {
                holder.drop();
            }
        }
    }

    /** Responses are taken from the client that holds most. Buffers are all small, so the longest silence goes first. */
    private static <H extends Holder> List<H> stalled(Kind kind, Collection<? extends H> holders) {
        List<H> stalled = new ArrayList<>(holders);
        stalled.removeIf(holder -> holder.heldBytes() == 0 || !kind.isStalled(holder.silentNanos()));
        Map<Object, Long> weights = new HashMap<>();
        for (H holder : stalled) {
            if (kind == Kind.RESPONSE || kind == Kind.EVENTS) {
                weights.merge(holder.client(), holder.heldBytes(), Long::sum);
            } else {
                weights.merge(holder.client(), holder.silentNanos(), Math::max);
            }
        }
        stalled.sort(Comparator.comparingLong(holder -> -weights.getOrDefault(holder.client(), 0L)));
        return stalled;
    }

    /** The node's wait for one client. It may begin and end many times. Its table's lock guards its fields. */
    public final class Wait implements Holder {
        private final Kind kind;
        private final Table table;
        private final Object client;
        private final LongSupplier progress;
        private final Consumer<Boolean> drop;

        private volatile boolean hasTimeout = true;
        /** A stream may be dropped in two steps, which count as one. */
        private volatile boolean isReported;

        private long bytes;
        private boolean isNew;
        private long lastProgress;
        private long begunNanos;
        private long movedNanos;
        private int silentTicks;

        private Wait(Kind kind, Object client, LongSupplier progress, Consumer<Boolean> drop) {
            this.kind = kind;
            this.table = table(kind);
            this.client = client;
            this.progress = progress;
            this.drop = drop;
        }

        /** Leaves this wait to rule 2, because another one has the timeout. */
        public void removeTimeout() {
            hasTimeout = false;
        }

        /** Begins to wait, or continues. The times count from the next tick. */
        public void begin() {
            synchronized (table) {
                isNew |= table.waits.add(this);
            }
        }

        /** Stops waiting. What the client holds still counts. */
        public void pause() {
            synchronized (table) {
                table.waits.remove(this);
            }
        }

        /** Stops waiting, and stops counting what the client held. Returns whether it was waiting. */
        public boolean end() {
            synchronized (table) {
                hold(0);
                return table.waits.remove(this);
            }
        }

        /** Sets how much the client holds. */
        public void hold(long heldBytes) {
            synchronized (table) {
                table.heldBytes += heldBytes - bytes;
                bytes = heldBytes;
            }
        }

        private boolean dropIfLate(long nowNanos, boolean isShort) {
            long now = progress.getAsLong();
            long waitedNanos;
            synchronized (table) {
                boolean hasMoved = isNew || now > lastProgress;
                begunNanos = isNew ? nowNanos : begunNanos;
                movedNanos = hasMoved ? nowNanos : movedNanos;
                silentTicks = hasMoved ? 0 : silentTicks + 1;
                lastProgress = now;
                isNew = false;
                waitedNanos = nowNanos - (isShort ? begunNanos : movedNanos);
            }
            boolean isLate = waitedNanos >= timeoutNanos(this, isShort);
            if (isLate) {
                drop();
            }
            return isLate;
        }

        @Override
        public Object client() {
            return client;
        }

        @Override
        public long heldBytes() {
            synchronized (table) {
                return bytes;
            }
        }

        @Override
        public long silentNanos() {
            synchronized (table) {
                return isNew ? 0 : silentTicks * TICK.toNanos();
            }
        }

        @Override
        public void drop() {
            if (end()) {
                if (!isReported) {
                    isReported = true;
                    admission.reportDrop(kind.reason, client);
                }
                drop.accept(kind.isStalled(silentNanos()));
            }
        }
    }
}
