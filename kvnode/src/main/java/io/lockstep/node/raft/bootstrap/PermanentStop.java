package io.lockstep.node.raft.bootstrap;

import io.lockstep.node.raft.lifecycle.GroupContext;
import java.io.IOException;
import org.slf4j.LoggerFactory;

/**
 * Stops this member, and records the reason on disk so that every later start fails with the same reason. The record is
 * needed because the peer that supplied the evidence may be down at the next start, and a mere restart must not undo
 * the decision.
 */
public final class PermanentStop {
    private PermanentStop() {}

    /** Writes a file; any thread may call this. */
    public static void stop(GroupContext context, String why) {
        try {
            if (context.lifecycle().isOpen()) {
                DataDirIdentity.refuse(context.config().directory(), why);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(PermanentStop.class).error("the reason for this stop can't be saved", e);
        }
        context.lifecycle().onFatal(context.config().withRescueAdvice(why), null);
    }
}
