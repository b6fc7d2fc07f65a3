package io.lockstep.node.site.source;

import io.grpc.Status;
import io.lockstep.node.base.tls.HandshakeFailure;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.util.Set;

/**
 * Explains to an operator why a call to another site failed. If a setting of this node is the likely cause, the text
 * names it.
 */
public final class CallFailureMessages {
    private static final String CLOSED =
            "it closed the connection without an answer; if it is running and this lasts, check that http:// or https://"
                    + " in its URL matches its port";

    /** grpc's text for a connection that ended without a response. */
    private static final String NETWORK_CLOSED = "Network closed for unknown reason";

    /** The texts with which a source ends a watch whose caller must log in again. Their code is UNAVAILABLE. */
    private static final Set<String> LOG_IN_AGAIN =
            Set.of(KvError.USER_EMPTY.text(), KvError.INVALID_AUTH_TOKEN.text(), KvError.AUTH_OLD_REVISION.text());

    private CallFailureMessages() {}

    /** Describes the failure in a phrase that refers to the other site as "it". */
    public static String reason(Throwable failure) {
        Status status = Status.fromThrowable(KvException.causeOf(failure));
        String text = status.getDescription() == null ? status.getCode().name() : status.getDescription();
        if (text.equals(KvError.AUTH_FAILED.text())) {
            return "it does not accept the name in --site-user or the password in --site-password-file";
        }
        if (text.equals(KvError.USER_EMPTY.text())) {
            return "it has users, so this node needs --site-user and --site-password-file";
        }
        if (text.equals(KvError.PERMISSION_DENIED.text())) {
            return "the user of --site-user or --site-cert lacks the permission";
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "no answer in time";
        }
        if (status.getCause() == null) {
            return text.equals(NETWORK_CLOSED) ? CLOSED : text;
        }
        return ofConnection(status.getCause());
    }

    private static String ofConnection(Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return "it does not use TLS, so its URL must begin with http://";
        }
        if (failure instanceof ClosedChannelException) {
            return CLOSED;
        }
        // netty's native transport prefixes its messages with the name of the system call.
        String reason = HandshakeFailure.reason(failure).replaceFirst("^.* failed with error\\(-?\\d+\\): ", "");
        return isCertificateAlert(reason)
                ? "it does not accept the certificate of --site-cert, which has expired, comes from another CA, or is not set: "
                        + reason
                : reason;
    }

    private static boolean isCertificateAlert(String reason) {
        return reason.contains("fatal alert") && reason.contains("certificate");
    }

    /** Whether the other site has refused this one's certificate. It is running, although the call fails as UNAVAILABLE. */
    static boolean refusesCertificate(Throwable failure) {
        Throwable cause = Status.fromThrowable(KvException.causeOf(failure)).getCause();
        return cause != null && isCertificateAlert(HandshakeFailure.reason(cause));
    }

    /** Describes a failed call as the reason why this site can't follow its source. */
    public static String ofSource(Throwable failure) {
        return switch (SourceClient.codeOf(failure)) {
                    case INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED -> "the source refuses this site: ";
                    case FAILED_PRECONDITION -> "the source can't be asked: "; // a file of this node can't be used
                    default ->
                        refusesCertificate(failure) || asksForLogIn(failure)
                                ? "the source refuses this site: "
                                : "the source does not answer: ";
                }
                + reason(failure);
    }

    private static boolean asksForLogIn(Throwable failure) {
        String text = Status.fromThrowable(KvException.causeOf(failure)).getDescription();
        return text != null && LOG_IN_AGAIN.contains(text);
    }

    /** Describes why the source cancelled a watch. */
    public static String ofWatch(String reason) {
        return reason.contains(KvError.PERMISSION_DENIED.text())
                ? "the source refuses this site: the user of --site-user or --site-cert may not read all keys there"
                : "the source has ended the watch: " + reason;
    }
}
