package io.lockstep.node.boot.wiring;

import io.lockstep.node.archive.StoreObjectLister;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.identity.NodeIdentity;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a cluster that has lost its disks from serving an empty store next to its archive.
 *
 * <p><b>Rule.</b> A member that is about to bootstrap a cluster without data needs an empty archive. The cluster ids in
 * the archive don't matter, since a restored cluster has another id than its settings give.
 *
 * <p><b>Why a cluster's own history never counts.</b> A member checks before it claims its data directory, and a cluster
 * bootstraps only after all its members have claimed theirs. A member that is stopped in between does not check again.
 */
final class EmptyStartGuard {
    private static final Logger LOG = LoggerFactory.getLogger(EmptyStartGuard.class);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** After about five minutes the start fails, so that an application that embeds the node does not hang. */
    private static final int MAX_ATTEMPTS = 150;

    private static final int ATTEMPTS_PER_WARNING = 30;

    private EmptyStartGuard() {}

    /** Blocks while the archive can't be read, but only for such a member. */
    static void check(NodeConfig config, NodeIdentity identity) throws RaftStartException {
        ArchiveSettings archive = config.upkeep().archive().orElse(null);
        if (archive == null
                || identity.address().incarnation() > 0
                || DataDirEntry.FORMAT.isIn(config.dataDirectory())
                || new DataDirState(config.dataDirectory()).hasState()) {
            return;
        }
        Path startEmpty = DataDirEntry.START_EMPTY.in(config.dataDirectory());
        String advice = ". To start empty on purpose, give the members a new --archive, or create the file "
                + startEmpty + " on each";
        if (forbidsStart(archive, startEmpty, advice)) {
            String why = "this member has no data, but the archive " + archive.url() + " has a cluster's history: get"
                    + " the data back with \"kv recover\" (docs/operate/recovery.md)" + advice;
            // If the other members are only down, a later start replaces this one.
            throw config.recovery().replaceLostMembers()
                    ? new RaftStartException(why)
                    : RaftStartException.permanent(why);
        }
    }

    private static boolean forbidsStart(ArchiveSettings archive, Path startEmpty, String advice)
            throws RaftStartException {
        for (int attempt = 1; !Files.exists(startEmpty); attempt++) {
            try (EncryptingStore store = ArchiverFactory.open(archive)) {
                return !new StoreObjectLister(store).chains().isEmpty();
            } catch (IOException e) {
                String why = "this member has no data, and does not start empty until it can read the archive "
                        + archive.url() + ": " + ExceptionMessages.of(e) + advice;
                if (attempt % ATTEMPTS_PER_WARNING == 1) {
                    LOG.warn("{}", why);
                }
                if (attempt == MAX_ATTEMPTS || Thread.currentThread().isInterrupted()) {
                    throw new RaftStartException(why, e);
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
        return false;
    }
}
