package io.lockstep.node;

import io.lockstep.node.datadir.restore.BackupCommands;

/**
 * The commands {@code kv snapshot status} and {@code kv snapshot restore}.
 *
 * @deprecated Released by accident, and kept for the programs that use it. Run the commands.
 */
@Deprecated
public final class BackupCommand extends BackupCommands {}
