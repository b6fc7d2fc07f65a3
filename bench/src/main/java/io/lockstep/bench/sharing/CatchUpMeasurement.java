package io.lockstep.bench.sharing;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures how two sites converge after a cut link or a first connection, while puts continue. */
public final class CatchUpMeasurement {
    private final SharedPrefixLink link;
    private final Memory ofA = new Memory();
    private final Memory ofB = new Memory();
    private double seconds;
    private long bytes;

    /** The mean resident memory of a site's members: its first sample, and its highest. */
    private static final class Memory {
        private long firstMiB;
        private long peakMiB;

        void add(long sampleMiB) {
            firstMiB = firstMiB == 0 ? sampleMiB : firstMiB;
            peakMiB = Math.max(peakMiB, sampleMiB);
        }
    }

    public CatchUpMeasurement(SharedPrefixLink link) {
        this.link = link;
    }

    /** Writes all keys of the load at site a, and then shares them with site b while the load runs at a. */
    public TextTable firstConnection(LoadSpec load) throws IOException, InterruptedException {
        LoadSpec puts = load.below(link.prefix());
        link.a().preload(puts);
        link.a().settle();
        return table(List.of(link.a().runDuring(puts, () -> converge(link::share, 0))));
    }

    /** Runs the load on the same keys at both sites, first with a cut link and then until they have converged. */
    public TextTable afterCut(LoadSpec load) throws IOException, InterruptedException {
        LoadSpec atA = load.below(link.prefix());
        link.share();
        link.cut();
        return table(link.runDuring(atA, atA.reseeded(), () -> {
            TimeUnit.SECONDS.sleep(load.seconds());
            converge(link::heal, link.receivedBytes());
        }));
    }

    private void converge(Runnable connect, long bytesBefore) throws InterruptedException {
        sampleMemory();
        long startNanos = System.nanoTime();
        connect.run();
        link.awaitConvergence(this::sampleMemory);
        seconds = (System.nanoTime() - startNanos) / 1e9;
        bytes = link.receivedBytes() - bytesBefore;
    }

    private void sampleMemory() {
        ofA.add(link.a().memberMiB());
        ofB.add(link.b().memberMiB());
    }

    /** @param puts the results of the loads at site a and, if it had one, at site b */
    private TextTable table(List<LoadResult> puts) {
        TextTable table = new TextTable("catching up", "measured")
                .row("seconds until the lag is below 1 s", figure("%,.1f", seconds))
                .row("bytes on the link", figure("%,d", bytes))
                .row("memory of a member of a, MiB", figure("%,d, then up to %,d", ofA.firstMiB, ofA.peakMiB))
                .row("memory of a member of b, MiB", figure("%,d, then up to %,d", ofB.firstMiB, ofB.peakMiB));
        for (int i = 0; i < puts.size(); i++) {
            String site = i == 0 ? "a" : "b";
            LoadResult.Latency latency = puts.get(i).latencyMicros();
            table.row("puts a second at " + site, figure("%,.0f", puts.get(i).perSecond()))
                    .row("p99 of puts at " + site + ", ms", figure("%,.1f", latency.p99() / 1_000))
                    .row("longest put at " + site + ", ms", figure("%,.1f", latency.max() / 1_000));
        }
        return table;
    }
}
