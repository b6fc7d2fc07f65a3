package io.lockstep.cli.command;

import io.lockstep.cli.command.PasswordReader.Prompter;
import io.lockstep.client.KvClient;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state that the commands of one {@code kv shell} share: default options, and a client that stays open between
 * them. Commands and completion run one at a time. The methods are synchronized because a command that ignored Ctrl-C
 * may still be running when the next one starts.
 */
public final class ShellSession implements AutoCloseable {
    private final ConnectionOptions shell;
    private final Optional<Prompter> prompter;
    /** The settings that the client was opened with. */
    private List<String> settings = List.of();

    private @Nullable KvClient client;

    /**
     * @param shell the connection options of the shell itself
     * @param prompter asks for passwords at the shell's terminal, if it has one
     */
    public ShellSession(ConnectionOptions shell, Optional<Prompter> prompter) {
        this.shell = shell;
        this.prompter = prompter;
    }

    Optional<Prompter> prompter() {
        return prompter;
    }

    public ConnectionOptions options() {
        return shell;
    }

    /** Fills in the command's missing options from those of the shell. */
    public void fill(ConnectionOptions command) {
        command.inherit(shell);
    }

    /** Returns the open client if its settings match, and otherwise replaces it. The caller must not close it. */
    public synchronized KvClient client(Console console, ConnectionOptions command, boolean inputIsTaken) {
        List<String> wanted = command.settings(console);
        KvClient kept = client;
        if (kept == null || !settings.equals(wanted)) {
            // Without a terminal, the rest of standard input is the shell's script, so no password may be read from it.
            KvClient opened = command.open(console, inputIsTaken || prompter.isEmpty(), true);
            close();
            client = opened;
            settings = wanted;
            kept = opened;
        }
        return kept.withTimeout(command.timeout(console));
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
