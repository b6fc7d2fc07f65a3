package io.lockstep.node.archive.read;

import io.lockstep.node.archive.Catalog;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.StoreObjectLister;
import io.lockstep.node.archive.plan.RestorePlan;
import io.lockstep.node.archive.plan.RestorePlanner;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads an archive, as it was listed when it was opened. A leader may add to it meanwhile. */
public final class ArchiveReader implements Closeable {
    final EncryptingStore archiveStore;
    private final Catalog catalog;

    private ArchiveReader(EncryptingStore archiveStore, Catalog catalog) {
        this.archiveStore = archiveStore;
        this.catalog = catalog;
    }

    /** @param archiveStore is closed with the reader, or at once if it contains no archive */
    public static ArchiveReader in(EncryptingStore archiveStore) throws IOException {
        try {
            Catalog catalog = new Catalog(new StoreObjectLister(archiveStore));
            if (catalog.isEmpty()) {
                throw new IOException(
                        "nothing has been archived there: give the members' --archive as it is, without a dated"
                                + " folder, and see the leader's log");
            }
            return new ArchiveReader(archiveStore, catalog);
        } catch (IOException e) {
            archiveStore.close();
            throw e;
        }
    }

    public Catalog catalog() {
        return catalog;
    }

    /** Fails if an encryption key was given and can't decrypt this object. */
    public void tryKey(ObjectName object) throws IOException {
        if (archiveStore.hasKey()) {
            archiveStore.get(object.toString());
        }
    }

    /**
     * Returns a planner that reads a few segments, and never replays. So it can't compare the histories that release
     * 0.4.0 wrote.
     */
    public RestorePlanner planner() throws IOException {
        return planner(null);
    }

    /** @param parent a folder with space for three times the state, in case the planner needs a replay */
    public RestorePlanner planner(Path parent, ReadProgressListener listener) throws IOException {
        return planner(new RestorePlanExecutor(this, parent, listener));
    }

    private RestorePlanner planner(@Nullable RestorePlanExecutor executor) throws IOException {
        return new RestorePlanner(catalog, new StoreBackedContents(archiveStore, executor), System.currentTimeMillis());
    }

    /**
     * Rebuilds a state. The caller closes it.
     *
     * @param run the id of a run of the history to use, or empty
     * @param parent a folder with space for three times the state
     */
    public ReplayedState restore(RestoreTarget target, String run, Path parent, ReadProgressListener listener)
            throws IOException {
        RestorePlanner planner = planner(parent, listener);
        RestorePlan plan = planner.plan(target, run, listener::warning);
        ReplayedState replay;
        try {
            replay = new RestorePlanExecutor(this, parent, listener)
                    .execute(plan)
                    .orElseThrow(() -> planner.lacksBaseFor(target));
        } catch (DamagedObjectException damage) {
            throw new IOException(damage.getMessage() + ", and no older base leads to this time; "
                    + planner.lastGoodBefore(plan.range().first()));
        }
        if (target.kind() != RestoreTarget.Kind.REVISION && replay.awaitsFirstCopy()) {
            replay.close();
            throw new IOException(
                    "at " + target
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
        archiveStore.close();
    }
}
