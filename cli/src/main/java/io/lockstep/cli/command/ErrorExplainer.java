package io.lockstep.cli.command;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.TlsProblem;
import java.net.ConnectException;
import java.util.List;
import java.util.Optional;

/** Explains a failed call in one line: what went wrong, whether the call took effect, and what to do. */
public final class ErrorExplainer {
    static final String START_A_CLUSTER = "start a cluster with \"kv up\", or say where it is with --endpoints";

    private static final String NO_LEADER = "etcdserver: no leader";
    private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";

    private ErrorExplainer() {}

    /** @param loggedIn whether the client had to log in before the call */
    public static String failure(ClientException failed, boolean loggedIn) {
        if (isNoSpace(failed)) {
            // For a full quota, the client reports an unknown outcome, because etcd applies the very write that crosses
            // its quota.
            return NO_SPACE + "; the alarm NOSPACE blocks writes (\"kv alarm list\" names the member): free some space"
                    + " with \"kv compact latest --physical\" and \"kv defrag --cluster\", then run \"kv"
                    + " alarm disarm\"";
        }
        if (failed instanceof UnknownOutcome && failed.reason().contains(" was carried out")) {
            return line(failed.reason()) + " (" + failed.endpoint() + ")";
        }
        if (failed instanceof UnknownOutcome) {
            return line(failed.reason()) + " (" + failed.endpoint()
                    + "); the write may or may not have happened, and may still take effect: read the key before you repeat it";
        }
        if (failed.code() == Status.Code.UNIMPLEMENTED && failed.reason().contains("lockstep.site.")) {
            return failed.endpoint()
                    + " is an etcd or etcd's proxy, which knows nothing of sites: send the command to"
                    + " its standby, or to a member behind the proxy, with --endpoints; to list an etcd's changes, use \"kv site lost --since REVISION\"";
        }
        if (failed.code() == Status.Code.UNIMPLEMENTED && failed.reason().contains("lockstep.share.")) {
            return failed.endpoint() + " is an etcd or etcd's proxy, which can't share a prefix";
        }
        Optional<TlsProblem> problem = TlsProblem.namedBy(text(failed));
        if (problem.isPresent()) {
            return text(failed) + ": " + advice(problem.get());
        }
        String advice = advice(failed, loggedIn);
        String what = text(failed) + away(failed.made());
        return advice.isEmpty() ? what : what + "; " + advice;
    }

    /** As {@link #failure}, for a command that has the option {@code --consistency}. */
    static String ofRead(ClientException failed, boolean loggedIn) {
        if (!isWithoutLeader(failed)) {
            return failure(failed, loggedIn);
        }
        return NO_LEADER + away(failed.made()) + "; " + failed.endpoint()
                + " reaches no majority, so it can't rule out newer writes; "
                + (loggedIn
                        ? "--consistency stale needs no majority, but a log-in does unless members have --auth-token jwt"
                        : "--consistency stale reads its own copy, which may be old");
    }

    /** Explains a failure that follows successful calls, so that wrong endpoints or certificates can't be the cause. */
    public static String afterEarlierSuccess(ClientException failed, boolean loggedIn) {
        return failed.code() == Status.Code.UNAVAILABLE && !isOfServer(text(failed))
                ? text(failed) + "; see \"kv endpoint status\", then run the command again"
                : failure(failed, loggedIn);
    }

    /** Explains a failure with the command's own advice. */
    public static CommandFailed withAdvice(ClientException failed, String advice) {
        return new CommandFailed(text(failed) + "; " + advice);
    }

    static boolean isWithoutLeader(ClientException failed) {
        return text(failed).equals(NO_LEADER);
    }

    public static boolean isCompacted(ClientException failed) {
        return text(failed).endsWith("required revision has been compacted");
    }

    public static boolean isFutureRevision(ClientException failed) {
        return text(failed).endsWith("required revision is a future revision");
    }

    /** Whether the request was too large. gRPC itself rejects a request that is far above the server's limit. */
    public static boolean isRequestTooLarge(ClientException failed) {
        return failed.reason().matches("etcdserver: (too many operations in txn request|request is too large)")
                || (failed.code() == Status.Code.RESOURCE_EXHAUSTED
                        && failed.reason().matches("(?s).*(larger than max|exceeds maximum size).*"));
    }

    public static boolean isNoSpace(ClientException failed) {
        return failed.reason().equals(NO_SPACE);
    }

    /** Whether the password is wrong or missing, or a permission is missing. Every member would answer the same. */
    public static boolean isAuthFailure(ClientException failed) {
        return switch (failed.code()) {
            case INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED -> true;
            default -> false;
        };
    }

    /** Lists the endpoints that were unreachable, if the reported error came from another endpoint that answered. */
    private static String away(ClientException.Attempts made) {
        List<String> away = made.unreachable();
        if (away.isEmpty() || away.contains(made.endpoint())) {
            return "";
        }
        return ": " + away.size() + " of " + made.endpoints() + " endpoints cannot be reached ("
                + String.join(", ", away) + ")";
    }

    private static boolean isOfServer(String text) {
        return text.startsWith("etcdserver: ") || text.startsWith("lockstep: ");
    }

    /** Looks at the cause's type, because the system translates its message. A timeout is a subclass. */
    public static boolean isConnectionRefused(ClientException failed) {
        return Throwables.getRootCause(failed).getClass() == ConnectException.class;
    }

    private static boolean isWithoutQuorum(String text) {
        return text.equals(NO_LEADER) || text.startsWith("etcdserver: request timed out");
    }

    private static String text(ClientException failed) {
        String message = failed.getMessage();
        return message == null ? failed.code().toString() : line(message);
    }

    private static String line(String text) {
        return text.replace('\n', ' ');
    }

    private static String advice(TlsProblem problem) {
        return switch (problem) {
            case CLIENT_CERTIFICATE_REFUSED, HANDSHAKE_REFUSED -> "check --cert and --key, and the server's log";
            case CLIENT_CERTIFICATE_EXPIRED -> "renew it, or correct the server's clock";
            case SERVER_CERTIFICATE_EXPIRED -> "renew it, or correct this machine's clock";
            case SERVER_CERTIFICATE_REFUSED, KEY_USAGE_OF_BORINGSSL ->
                "use a host in --endpoints that the certificate names, or give the server a valid one";
            case PORT_WITHOUT_TLS -> "try http:// in --endpoints, without --cacert";
            case UNKNOWN_AUTHORITY, PORT_WITH_TLS ->
                "check --endpoints, and TLS (https:// and --cacert) if the cluster uses it";
        };
    }

    private static String advice(ClientException failed, boolean loggedIn) {
        String text = text(failed);
        if (isConnectionRefused(failed)) {
            return failed.made().unreachable().size() < failed.made().endpoints()
                    ? "nothing was sent: see \"kv endpoint status\" for the others"
                    : "nothing was sent: " + START_A_CLUSTER;
        }
        if (failed.code() == Status.Code.UNAVAILABLE && !isOfServer(text)) {
            return "check --endpoints, and TLS (https:// and --cacert) if the cluster uses it";
        }
        if (isWithoutQuorum(text)) {
            return "nothing was changed: a majority of the members must run and reach each other (see \"kv endpoint status\");"
                    + (loggedIn
                            ? " \"kv get --consistency stale\" needs none, but a log-in does unless members have"
                                    + " --auth-token jwt"
                            : " \"kv get --consistency stale\" reads without one");
        }
        if (failed.code() == Status.Code.DEADLINE_EXCEEDED) {
            return "see \"kv endpoint health\", or give more time with --command-timeout";
        }
        if (text.equals("etcdserver: corrupt cluster")) {
            return "the alarm CORRUPT blocks this: replace the member that \"kv alarm list\" names, then run \"kv alarm"
                    + " disarm\"";
        }
        if (isCompacted(failed)) {
            return "that revision is no longer stored: ask for a newer one with --rev";
        }
        if (isFutureRevision(failed)) {
            return "the store has not reached that revision: ask for an older one with --rev";
        }
        return nextStep(text);
    }

    /** Returns the advice that follows from a server's error text alone, or an empty string. */
    public static String nextStep(String text) {
        if (text.endsWith("etcdserver: user name is empty")) {
            return "authentication is on: log in with --user NAME, or set LOCKSTEP_USER";
        }
        if (text.endsWith("can't issue tokens")) {
            return "ask a member that has that key, or leave out --user and give a user's client certificate with"
                    + " --cert and --key";
        }
        if (text.endsWith("etcdserver: root user does not exist")) {
            return "add that user first with \"kv user add root\"";
        }
        if (text.endsWith("etcdserver: requested lease not found")) {
            return "the lease has ended, or never existed: \"kv lease grant SECONDS\" creates one and prints its id,"
                    + " which is hexadecimal";
        }
        if (text.endsWith("etcdserver: given member URLs are invalid")) {
            return "write each peer URL as http://HOST:PORT or https://HOST:PORT, with nothing after the port";
        }
        if (text.startsWith("gRPC message exceeds maximum size")) {
            return "the members' --max-request-bytes limits a request, to 1.5 MiB by default";
        }
        if (text.contains("Method not found: etcdserverpb.")) {
            return "this may be a peer port: give --endpoints the client port, which is 2379 by default";
        }
        return "";
    }
}
