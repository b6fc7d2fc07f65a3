package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.client.ClientLibrary;
import java.util.List;

/** The workloads by name. */
public final class WorkloadCatalog {
    public static final List<String> NAMES = List.of(
            RegisterWorkload.NAME,
            SetWorkload.NAME,
            AppendWorkload.NAME,
            BankWorkload.NAME,
            CounterWorkload.NAME,
            StalenessWorkload.NAME,
            SessionWorkload.NAME,
            AckWorkload.NAME,
            WatchWorkload.NAME,
            BackgroundWorkload.LEASE,
            BackgroundWorkload.LOCK,
            CompactionWorkload.NAME,
            MixWorkload.NAME,
            StandbyWorkload.NAME,
            BackgroundWorkload.RECIPES,
            BackgroundWorkload.MANAGED,
            SharedPrefixWorkload.NAME,
            BackgroundWorkload.ONCE,
            BackgroundWorkload.TIMELINES);

    private WorkloadCatalog() {}

    /** Returns whether the workload needs Lockstep's extensions to etcd's API. */
    public static boolean needsExtensions(String name) {
        return switch (name) {
            case StalenessWorkload.NAME,
                    SessionWorkload.NAME,
                    AckWorkload.NAME,
                    StandbyWorkload.NAME,
                    SharedPrefixWorkload.NAME,
                    BackgroundWorkload.ONCE,
                    BackgroundWorkload.TIMELINES -> true;
            default -> false;
        };
    }

    /** Whether the clients use two sites, of which one follows the other. */
    public static boolean hasSites(String name) {
        return name.equals(StandbyWorkload.NAME);
    }

    /** Returns whether the clients use two sites that both write. */
    public static boolean shares(String name) {
        return name.equals(SharedPrefixWorkload.NAME);
    }

    /** Returns whether the faults discard history, so that only the participants' records can be checked. */
    public static boolean losesHistory(String name) {
        return name.equals(BackgroundWorkload.TIMELINES);
    }

    /** Returns false if the checks need the restarts, promotions or restores, which only a finished test saves. */
    public static boolean canBeJudgedUnfinished(String name) {
        return !hasSites(name) && !shares(name) && !losesHistory(name) && !name.equals(AckWorkload.NAME);
    }

    /** Returns whether the workload's checks depend on time, and so need clocks within the allowed drift. */
    public static boolean dependsOnTime(String name) {
        return hasLeases(name) || name.equals(StalenessWorkload.NAME) || hasSites(name) || shares(name);
    }

    /** Returns whether the workload uses leases. */
    private static boolean hasLeases(String name) {
        return switch (name) {
            case BackgroundWorkload.LEASE,
                    BackgroundWorkload.LOCK,
                    BackgroundWorkload.RECIPES,
                    BackgroundWorkload.MANAGED,
                    MixWorkload.NAME -> true;
            default -> false;
        };
    }

    /** Returns this client library if it supports the workload, and otherwise the stubs. */
    public static ClientLibrary runsOn(String name, ClientLibrary library) {
        return worksWith(name, library) ? library : ClientLibrary.STUBS;
    }

    /**
     * Returns whether a client library supports a workload. Sessions choose their own libraries. jetcd lacks Lockstep's
     * extensions, and does not return the revision of a compaction.
     */
    public static boolean worksWith(String name, ClientLibrary library) {
        return switch (name) {
            case SessionWorkload.NAME, StandbyWorkload.NAME, SharedPrefixWorkload.NAME ->
                library == ClientLibrary.STUBS;
            case StalenessWorkload.NAME, AckWorkload.NAME, CompactionWorkload.NAME -> library.supportsExtensions();
            default -> true;
        };
    }

    /** Returns whether watches, leases, locks or recipes run alongside the client threads. */
    public static boolean hasParticipants(String name) {
        return hasLeases(name) || name.equals(WatchWorkload.NAME) || name.equals(BackgroundWorkload.ONCE);
    }

    /**
     * @param threads the number of client threads
     * @param bounded whether the server and the driver support reads with bounded staleness
     */
    public static Workload create(String name, int threads, boolean bounded) {
        return switch (name) {
            case RegisterWorkload.NAME -> new RegisterWorkload(threads, bounded);
            case SetWorkload.NAME -> new SetWorkload();
            case AppendWorkload.NAME -> new AppendWorkload(threads);
            case BankWorkload.NAME -> new BankWorkload(threads);
            case CounterWorkload.NAME -> new CounterWorkload(threads);
            case StalenessWorkload.NAME -> new StalenessWorkload();
            case SessionWorkload.NAME -> new SessionWorkload(threads);
            case AckWorkload.NAME -> new AckWorkload();
            case WatchWorkload.NAME -> new WatchWorkload();
            case BackgroundWorkload.LEASE,
                    BackgroundWorkload.LOCK,
                    BackgroundWorkload.RECIPES,
                    BackgroundWorkload.MANAGED,
                    BackgroundWorkload.ONCE,
                    BackgroundWorkload.TIMELINES -> new BackgroundWorkload(name);
            case CompactionWorkload.NAME -> new CompactionWorkload();
            case MixWorkload.NAME -> new MixWorkload();
            case StandbyWorkload.NAME -> new StandbyWorkload(threads);
            case SharedPrefixWorkload.NAME -> new SharedPrefixWorkload();
            default ->
                throw new IllegalArgumentException("no workload " + name + ": choose from " + String.join(", ", NAMES));
        };
    }
}
