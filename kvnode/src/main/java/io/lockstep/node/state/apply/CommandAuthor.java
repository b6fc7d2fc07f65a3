package io.lockstep.node.state.apply;

import io.lockstep.proto.log.Command;

/**
 * Determines the author of a command. The author is recorded in the history of keys, and in the audit trail of the
 * archive (the continuous backup).
 */
public final class CommandAuthor {
    private CommandAuthor() {}

    /** Returns a text such as "user ada"; empty if the stored command names no author. */
    public static String of(Command command) {
        if (!command.getUser().isEmpty()) {
            return "user " + command.getUser();
        }
        if (command.hasExpireLease()) {
            return "lease";
        }
        if (command.hasMergePage()) {
            return "site " + command.getMergePage().getSite();
        }
        return command.getByCluster() ? "cluster" : command.getCaller();
    }
}
