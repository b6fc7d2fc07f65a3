package io.lockstep.node.serve.propose;

import io.lockstep.node.error.KvException;
import io.lockstep.node.state.apply.CommandDescription;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.log.CommandOrBuilder;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the changes to users, roles, members and sites that this member proposes. Log lines are never replaced by a
 * count. No rate limit is needed, because only requests from the root user and from the cluster itself reach this
 * class.
 *
 * <p>Any thread may call this class.
 */
public final class AccessChangeLog {
    /** The logger of all security events, so that an operator can filter or route them by one name. */
    public static final String LOGGER = "io.lockstep.node.Security";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final int MAX_CHANGE_CHARS = 16 << 10;

    private AccessChangeLog() {}

    /** Returns the description of a command, or null if the command does not change users, roles, members or sites. */
    public static @Nullable String describe(CommandOrBuilder command) {
        Optional<String> details = CommandDescription.ofAccessChange(command);
        if (details.isEmpty()) {
            return null;
        }
        String text = (CommandDescription.action(command) + " " + details.get()).strip();
        return text.length() <= MAX_CHANGE_CHARS
                ? text
                : text.substring(0, MAX_CHANGE_CHARS) + "... (" + text.length() + " characters)";
    }

    /**
     * Proposes a client's change and logs its outcome. The change is also logged before it is proposed, because the
     * process may die before it learns the outcome.
     */
    public static CompletableFuture<CommandResult> byClient(
            String caller, String change, Supplier<CompletableFuture<CommandResult>> propose) {
        LOG.info("change requested by {}: {}", caller, change);
        CompletableFuture<CommandResult> result;
        try {
            result = propose.get();
        } catch (KvException refused) {
            result = CompletableFuture.failedFuture(refused);
        }
        return logOutcome(caller, change, result, true);
    }

    /**
     * Proposes a command that the cluster itself has issued. The cluster retries such commands automatically, so
     * attempts that had no effect are not logged.
     */
    public static CompletableFuture<CommandResult> byCluster(
            CommandOrBuilder command, Supplier<CompletableFuture<CommandResult>> propose) {
        String change = command.getSetSite().hasBegin() ? null : describe(command);
        return change == null ? propose.get() : logOutcome("the cluster", change, propose.get(), false);
    }

    private static CompletableFuture<CommandResult> logOutcome(
            String caller, String change, CompletableFuture<CommandResult> result, boolean logsRefusal) {
        result.whenComplete((applied, failure) -> {
            Throwable why = failure == null ? applied.refusal() : KvException.causeOf(failure);
            if (why == null) {
                LOG.info("change made by {}: {}", caller, change);
            } else if (!(why instanceof KvException.Rejected || why instanceof KvException.Failed)) {
                LOG.warn(
                        "change with unknown outcome by {}: {} ({})",
                        caller,
                        change,
                        why instanceof CancellationException ? "the caller has left" : ExceptionMessages.of(why));
            } else if (logsRefusal) {
                LOG.info(
                        "change not made by {}: {} ({})",
                        caller,
                        change,
                        ((KvException) why).error().text());
            }
        });
        return result;
    }
}
