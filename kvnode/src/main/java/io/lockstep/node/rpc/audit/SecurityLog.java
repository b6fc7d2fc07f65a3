package io.lockstep.node.rpc.audit;

import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.serve.propose.AccessChangeLog;
import io.lockstep.proto.text.ShellQuoting;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs log-ins and denied calls at a bounded rate. Each kind of event has its own limit, so a stranger's flood can't hide
 * what a user does. Changes go to the same logger without a limit ({@link AccessChangeLog}). Any thread may call.
 */
public final class SecurityLog {
    private static final Logger LOG = LoggerFactory.getLogger(AccessChangeLog.LOGGER);

    /** How many distinct events of one kind are named in a minute. */
    private static final int MAX_FAILURES = 20;

    private static final int MAX_LOG_INS = 100;
    private static final int MAX_NAME_CHARS = 200;

    private final Kind logIns = new Kind("log-in by other callers", MAX_LOG_INS, LOG::info);
    private final Kind failedLogIns = new Kind("failed log-in by other callers", MAX_FAILURES, LOG::warn);
    private final Kind unfinishedLogIns = new Kind("unfinished log-in by other callers", MAX_FAILURES, LOG::info);
    private final Kind deniedUsers = new Kind("denied call by other users", MAX_FAILURES, LOG::warn);
    private final Kind deniedStrangers = new Kind("denied call by other unknown users", MAX_FAILURES, LOG::warn);
    private final List<Kind> kinds = List.of(logIns, failedLogIns, unfinishedLogIns, deniedUsers, deniedStrangers);

    private record Kind(RepeatedEventCounter counter, Consumer<String> log) {
        Kind(String others, int maxDistinct, Consumer<String> log) {
            this(new RepeatedEventCounter(others, maxDistinct), log);
        }

        void add(String event) {
            if (counter.add(event, System.nanoTime())) {
                log.accept(event);
            }
        }
    }

    /**
     * Says who calls from where. It leaves out the port, so that a client's connections share their counts.
     *
     * @param user empty if the caller is not a known user
     */
    public static String caller(String user, RpcCall call) {
        String certificate = call.credentials().commonName();
        return (user.isEmpty() ? "an unknown user" : "user " + name(user))
                + (certificate == null ? "" : " with certificate " + name(certificate))
                + " from "
                + (call.client() instanceof InetSocketAddress remote ? remote.getHostString() : "this machine");
    }

    private static String name(String name) {
        return ShellQuoting.of(name.length() <= MAX_NAME_CHARS ? name : name.substring(0, MAX_NAME_CHARS) + "...");
    }

    public void loggedIn(String user, RpcCall call) {
        logIns.add("log-in by " + caller(user, call));
    }

    /** @param user must be empty unless such a user exists, because people type passwords into the wrong field */
    public void logInFailed(String user, RpcCall call, String reason) {
        failedLogIns.add("failed log-in by " + caller(user, call) + ": " + reason);
    }

    /** Like {@link #logInFailed}, for a log-in that ended for another reason than its name or password. */
    public void logInUnfinished(String user, RpcCall call, String reason) {
        unfinishedLogIns.add("unfinished log-in by " + caller(user, call) + ": " + reason);
    }

    public void denied(String user, RpcCall call, String method, String reason) {
        (user.isEmpty() ? deniedStrangers : deniedUsers)
                .add("denied call by " + caller(user, call) + ": " + method + ": " + reason);
    }

    /** Logs a change that concerns only this member, and so is no command. It is a warning, to be seen at more log levels. */
    public void localChange(String user, RpcCall call, String change) {
        LOG.warn("change requested by {}: {}", caller(user, call), change);
    }

    public void onTick(long nowNanos) {
        kinds.forEach(kind -> kind.counter().due(nowNanos).forEach(kind.log()));
    }

    /** Logs the remaining counts. */
    public void close() {
        kinds.forEach(kind -> kind.counter().close().forEach(kind.log()));
    }
}
