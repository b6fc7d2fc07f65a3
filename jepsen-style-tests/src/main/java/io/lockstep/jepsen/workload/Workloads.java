package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.client.Driver;
import java.util.List;

/** The workloads by name. */
public final class Workloads {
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
            BesideWorkload.LEASE,
            BesideWorkload.LOCK,
            CompactionWorkload.NAME,
            MixWorkload.NAME,
            SitesWorkload.NAME,
            BesideWorkload.RECIPES,
            BesideWorkload.MANAGED);

    private Workloads() {}

    /** Whether the workload uses what only Lockstep has. */
    public static boolean needsDial(String name) {
        return switch (name) {
            case StalenessWorkload.NAME, SessionWorkload.NAME, AckWorkload.NAME, SitesWorkload.NAME -> true;
            default -> false;
        };
    }

    /** Whether the clients use two sites, of which one follows the other. */
    public static boolean hasSites(String name) {
        return name.equals(SitesWorkload.NAME);
    }

    /** Whether the workload is judged by how long something takes: nothing can be said of it if clocks are too wrong. */
    public static boolean isAboutTime(String name) {
        return hasLeases(name) || name.equals(StalenessWorkload.NAME) || hasSites(name);
    }

    /** Whether the workload has leases, which are only as long as the drift of a clock allows. */
    private static boolean hasLeases(String name) {
        return switch (name) {
            case BesideWorkload.LEASE,
                    BesideWorkload.LOCK,
                    BesideWorkload.RECIPES,
                    BesideWorkload.MANAGED,
                    MixWorkload.NAME -> true;
            default -> false;
        };
    }

    /** This driver, or the stubs where it can't do what the workload asks for. */
    public static Driver runsOn(String name, Driver driver) {
        return canBeDoneBy(name, driver) ? driver : Driver.STUBS;
    }

    /** Sessions have drivers of their own, and jetcd lacks what only Lockstep has, and answers of compactions. */
    public static boolean canBeDoneBy(String name, Driver driver) {
        return switch (name) {
            case SessionWorkload.NAME, SitesWorkload.NAME -> driver == Driver.STUBS;
            case StalenessWorkload.NAME, AckWorkload.NAME, CompactionWorkload.NAME -> driver.knowsDial();
            default -> true;
        };
    }

    /** Whether others take part beside the clients, who are judged by what they were told. */
    public static boolean hasParticipants(String name) {
        return hasLeases(name) || name.equals(WatchWorkload.NAME);
    }

    /**
     * @param threads how many client threads will ask
     * @param bounded whether the server knows reads with a bound on their staleness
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
            case BesideWorkload.LEASE, BesideWorkload.LOCK, BesideWorkload.RECIPES, BesideWorkload.MANAGED ->
                new BesideWorkload(name);
            case CompactionWorkload.NAME -> new CompactionWorkload();
            case MixWorkload.NAME -> new MixWorkload();
            case SitesWorkload.NAME -> new SitesWorkload(threads);
            default -> throw new IllegalArgumentException("no workload " + name + ": choose from " + NAMES);
        };
    }
}
