package io.lockstep.client.internal.call;

import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.client.ClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the messages of failed calls. A server's text is never changed, because programs match it. */
public final class FailureText {
    private static final Set<Status.Code> WITHOUT_CONNECTION =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

    /** The prefixes of gRPC's own texts for a connection that ended during a call. A stopping server may cancel the call first. */
    private static final List<String> LOST = List.of(
            "Network closed",
            "Connection closed",
            "Keepalive failed",
            "RST_STREAM closed stream. HTTP/2 error code: CANCEL");

    /** The prefixes of the refusals of a large request. gRPC's texts name its own limit, which is above the members'. */
    private static final List<String> TOO_LARGE = List.of(
            "etcdserver: request is too large",
            "grpc: received message larger than max",
            "gRPC message exceeds maximum size");

    private FailureText() {}

    /** Returns the server's text, or one line about the endpoints that did not answer. */
    public static String message(AttemptFailure failure, ClientException.Attempts made, @Nullable Asked asked) {
        Optional<TlsProblem> problem = TlsProblem.of(failure);
        if (problem.isPresent()) {
            return cannotConnect(failure, made) + "; " + problem.get().cause();
        }
        return switch (failure.evidence()) {
            case SERVER -> failure.text();
            case NO_RESPONSE -> noResponse(failure, made.endpoint(), asked);
            case NO_CONNECTION -> noConnection(failure, made);
        };
    }

    private static String noResponse(AttemptFailure failure, String endpoint, @Nullable Asked asked) {
        if (failure.text().equals(AttemptFailure.NOT_IN_TIME) && asked != null) {
            return failure.text() + " of " + time(asked.deadline()) + " (" + endpoint + ")";
        }
        // A failure with a Java cause arose in this process. Without a cause, the text may come from a server or a
        // proxy.
        boolean lost = failure.cause() != null || LOST.stream().anyMatch(failure.text()::startsWith);
        return lost ? "lost the connection to " + endpoint + ": " + failure.text() : failure.text();
    }

    private static String noConnection(AttemptFailure failure, ClientException.Attempts made) {
        if (!WITHOUT_CONNECTION.contains(failure.code()) || failure.text().startsWith(AttemptFailure.NOT_SENT)) {
            return failure.text();
        }
        return cannotConnect(failure, made);
    }

    private static String cannotConnect(AttemptFailure failure, ClientException.Attempts made) {
        String text = "cannot connect to " + made.endpoint() + ": " + failure.text();
        List<String> others = made.unreachable().stream()
                .filter(each -> !each.equals(made.endpoint()))
                .toList();
        return others.isEmpty() ? text : text + "; nor to " + String.join(", ", others);
    }

    /** Returns the details that logs show after the message: the call, its endpoint, attempts and deadline. */
    public static String details(ClientException.Attempts made, @Nullable Asked asked) {
        List<String> parts = new ArrayList<>();
        parts.add((asked == null ? "" : asked.method() + " ") + "at " + made.endpoint());
        parts.add(made.count() == 0 ? "nothing was sent" : "attempts: " + made.count());
        if (asked != null) {
            parts.add("deadline: " + time(asked.deadline()));
        }
        if (made.endpoints() > 1) {
            parts.add("endpoints: " + made.endpoints());
        }
        if (!made.unreachable().isEmpty() && !made.unreachable().contains(made.endpoint())) {
            parts.add("no connection to " + String.join(" and ", made.unreachable()));
        }
        return String.join(", ", parts);
    }

    /** Returns what logs show after the details, if the message alone does not say what to do; otherwise empty. */
    public static String advice(String message, String reason, @Nullable Asked asked) {
        Optional<TlsProblem> problem = TlsProblem.namedBy(message);
        if (problem.isPresent()) {
            return ": " + problem.get().advice();
        }
        if (reason.endsWith("etcdserver: user name is empty")) {
            return ": authentication is on, and this client has not logged in: pass a user and a password to"
                    + " KvClientBuilder.credentials";
        }
        if (TOO_LARGE.stream().anyMatch(reason::startsWith)) {
            return ": the members' --max-request-bytes limits a request, to 1.5 MiB by default";
        }
        if (reason.equals("etcdserver: too many operations in txn request")) {
            return ": the members' --max-txn-ops limits the conditions and each branch of a transaction, to 128 by"
                    + " default; split the transaction, or raise the limit";
        }
        if (reason.startsWith("Method not found: etcdserverpb.")) {
            return ": this may be a peer port; the endpoints must be client ports, which are 2379 by default";
        }
        boolean isRead =
                asked != null && asked.method().equals(KVGrpc.getRangeMethod().getFullMethodName());
        return isRead && reason.equals(AttemptFailure.NO_LEADER)
                ? ": the member reaches no majority, so it can't rule out newer writes; with Consistency.stale() it"
                        + " answers from its own copy, which may be old"
                : "";
    }

    private static String time(Duration time) {
        long millis = time.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
    }
}
