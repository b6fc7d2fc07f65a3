package io.lockstep.node.archive.read;

import io.lockstep.node.archive.Catalog;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.StoredNames;
import io.lockstep.node.archive.plan.Moment;
import io.lockstep.node.archive.plan.Plan;
import io.lockstep.node.archive.plan.Planner;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.Vault;
import io.lockstep.node.datadir.backup.ReadListener;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads an archive, as it was listed when it was opened. A leader may add to it meanwhile. */
public final class Archive implements Closeable {
    final Vault vault;
    private final Catalog catalog;

    private Archive(Vault vault, Catalog catalog) {
        this.vault = vault;
        this.catalog = catalog;
    }

    /** @param vault is closed with the archive, or at once if it holds none */
    public static Archive in(Vault vault) throws IOException {
        try {
            Catalog catalog = new Catalog(new StoredNames(vault));
            if (catalog.isEmpty()) {
                throw new IOException(
                        "nothing has been archived there: give the members' --archive as it is, without a dated"
                                + " folder, and see the leader's log");
            }
            return new Archive(vault, catalog);
        } catch (IOException e) {
            vault.close();
            throw e;
        }
    }

    public Catalog catalog() {
        return catalog;
    }

    /** Fails if an encryption key was given and can't decrypt this object. */
    public void tryKey(Name object) throws IOException {
        if (vault.hasKey()) {
            var unused = vault.get(object.toString());
        }
    }

    /**
     * Returns a planner that reads a few segments, and never replays. So it can't compare the histories that release
     * 0.4.0 wrote.
     */
    public Planner planner() throws IOException {
        return planner(null);
    }

    /** @param parent a folder with space for three times the state, in case the planner needs a replay */
    public Planner planner(Path parent, ReadListener listener) throws IOException {
        return planner(new Rebuilder(this, parent, listener));
    }

    private Planner planner(@Nullable Rebuilder rebuilder) throws IOException {
        return new Planner(catalog, new StoredContents(vault, rebuilder), System.currentTimeMillis());
    }

    /**
     * Rebuilds a state. The caller closes it.
     *
     * @param run the id of a run of the history to use, or empty
     * @param parent a folder with space for three times the state
     */
    public Replay restore(Moment moment, String run, Path parent, ReadListener listener) throws IOException {
        Planner planner = planner(parent, listener);
        Plan plan = planner.plan(moment, run, listener::warning);
        Replay replay;
        try {
            replay = new Rebuilder(this, parent, listener).follow(plan).orElseThrow(() -> planner.lacksBaseFor(moment));
        } catch (DamagedObjectException damage) {
            throw new IOException(damage.getMessage() + ", and no older base leads to this time; "
                    + planner.lastGoodBefore(plan.way().first()));
        }
        if (moment.kind() != Moment.Kind.REVISION && replay.awaitsFirstCopy()) {
            replay.close();
            throw new IOException(
                    "at " + moment
                            + " this standby had no copy of its source's keys yet: name a later time, or use the source's archive");
        }
        replay.newestRevision = catalog.branches().stream()
                .mapToLong(branch -> branch.end().revision())
                .max()
                .orElse(0);
        return replay;
    }

    @Override
    public void close() {
        vault.close();
    }
}
