package io.lockstep.cli.shell;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ShellSession;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The shell's prompt. It shows the first endpoint, and whether that member is the leader, has none or is down. */
final class Prompt {
    private static final Duration TIMEOUT = Duration.ofMillis(300);
    /** The first prompt gets more time, because it also opens the connection. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(2);

    private final Console console;
    private final ShellSession shared;
    private boolean isFirst = true;

    Prompt(Console console, ShellSession shared) {
        this.console = console;
        this.shared = shared;
    }

    /** Returns the prompt within a short timeout, even if the server hangs. Called by the thread that reads lines. */
    String text() {
        Duration timeout = isFirst ? FIRST_TIMEOUT : TIMEOUT;
        isFirst = false;
        try {
            ConnectionOptions options = shared.options();
            Map.Entry<String, Endpoint> first =
                    options.endpoints(console).entrySet().iterator().next();
            KvClient client = shared.client(console, options, true).withTimeout(timeout);
            return "kv " + first.getKey() + state(client.maintenance().status(first.getValue()), timeout) + "> ";
        } catch (CommandFailed | ClientException wrongOptions) {
            return "kv> "; // the next command reports the invalid options
        }
    }

    private static String state(CompletableFuture<StatusResponse> asked, Duration timeout) {
        try {
            StatusResponse status = asked.get(2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
            long self = status.getHeader().getMemberId();
            return status.getLeader() == 0 ? " (no leader)" : status.getLeader() == self ? " (leader)" : "";
        } catch (ExecutionException refusedOrAway) {
            boolean responses = refusedOrAway.getCause() instanceof ClientException failed
                    && switch (failed.code()) {
                        case UNAVAILABLE, DEADLINE_EXCEEDED -> false;
                        default -> true;
                    };
            return responses ? "" : " (unreachable)";
        } catch (TimeoutException slow) {
            return " (unreachable)";
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
