package io.lockstep.node.raft.log;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An operation that modifies the files of the log, and that is retried while the disk is full. */
interface LogChange {
    long FULL_DISK_PAUSE_MILLIS = 200;

    void run() throws IOException;

    /**
     * Makes a change, and returns false if it failed. If the disk is full, this method retries until there is space or
     * the log is stopped. Meanwhile the member behaves as if its disk were hanging: it serves stale reads, and
     * {@code StallRules} makes it give up leadership.
     */
    static boolean make(LogChange change, BooleanSupplier isStopped) {
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                change.run();
                return true;
            } catch (IOException e) {
                Logger log = LoggerFactory.getLogger(GuardedLogStorage.class);
                if (!(e instanceof DiskFullException) || isStopped.getAsBoolean()) {
                    log.error("a file of the Raft log can't be changed: {}", ExceptionMessages.of(e));
                    return false;
                }
                if (isFirst) {
                    log.warn("the disk of the Raft log is full, so writes wait: free some space, but delete nothing"
                            + " in the data directory");
                }
                Uninterruptibles.sleepUninterruptibly(FULL_DISK_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }
}
