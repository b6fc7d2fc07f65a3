package io.lockstep.client.internal.call;

import io.lockstep.client.ClientException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A mistake in the TLS settings, recognised by the text of a failed connection. The client's messages name its cause.
 * The advice here is for Java programs; the command line gives its own.
 */
public enum TlsProblem {
    CLIENT_CERTIFICATE_EXPIRED(
            "(?i)alert:?[ _]certificate_expired",
            "this client's certificate has expired, or is not valid yet",
            "renew it, or correct the server's clock"),
    CLIENT_CERTIFICATE_REFUSED(
            "(?i)alert:?[ _](bad_certificate|certificate_\\w+|unknown_ca|unsupported_certificate)",
            "the server wants a client certificate from an authority that it trusts",
            "check the certificate and key in ClientTls, and the server's log"),
    /** TLS 1.2 does not say why the handshake failed. */
    HANDSHAKE_REFUSED(
            "(?i)alert:?[ _]handshake_failure",
            "the server may want a client certificate from an authority that it trusts",
            "check the certificate and key in ClientTls, and the server's log"),
    SERVER_CERTIFICATE_EXPIRED(
            "NotAfter: |NotBefore: ",
            "the server's certificate has expired, or is not valid yet",
            "renew it, or correct this machine's clock"),
    UNKNOWN_AUTHORITY(
            "is not from a trusted CA",
            "the server's certificate is not from an authority that this client trusts",
            "pass the cluster's CA file to KvClientBuilder.tls"),
    SERVER_CERTIFICATE_REFUSED(
            "the certificate of ",
            "this client refuses the server's certificate",
            "use a host that the certificate names, or give the server a valid one"),
    /** gRPC prefers BoringSSL if an application has it on its class path. */
    KEY_USAGE_OF_BORINGSSL(
            "KEY_USAGE_BIT_INCORRECT",
            "BoringSSL needs the key usage digitalSignature in the server's certificate",
            "add that usage, or start Java with -Dio.netty.handler.ssl.noOpenSsl=true"),
    PORT_WITHOUT_TLS(
            "closed while performing TLS negotiation|not an SSL/TLS record",
            "this port may not use TLS",
            "try http:// in the endpoint"),
    PORT_WITH_TLS(
            "^Network closed for unknown reason|First received frame was not SETTINGS",
            "if the server is running, this port may need TLS",
            "try https:// in the endpoint, and pass the cluster's CA file to KvClientBuilder.tls");

    private final Pattern symptom;
    private final String cause;
    private final String advice;

    TlsProblem(String symptom, String cause, String advice) {
        this.symptom = Pattern.compile(symptom);
        this.cause = cause;
        this.advice = advice;
    }

    /** Returns the problem that explains this failure of a connection. */
    static Optional<TlsProblem> of(AttemptFailure failure) {
        return Arrays.stream(values())
                .filter(problem -> failure.evidence() != AttemptFailure.Evidence.SERVER)
                // A server that dies during a call also closes the connection without a reason.
                .filter(problem ->
                        problem != PORT_WITH_TLS || failure.evidence() == AttemptFailure.Evidence.NO_CONNECTION)
                .filter(problem -> problem.symptom.matcher(failure.text()).find())
                .findFirst();
    }

    /** Returns the problem whose cause ends this message of a failed call. */
    public static Optional<TlsProblem> namedBy(String message) {
        return Arrays.stream(values())
                .filter(problem -> message.endsWith(problem.cause))
                .findFirst();
    }

    /** Warns of a wrong certificate in work that retries for ever, so that no call would report it. */
    public static void warnOf(Throwable failure) {
        if (Futures.cause(failure) instanceof ClientException failed) {
            namedBy(String.valueOf(failed.getMessage()))
                    // A server that is stopping has the symptoms of these two.
                    .filter(problem -> problem != PORT_WITH_TLS && problem != PORT_WITHOUT_TLS)
                    .ifPresent(problem -> ApiMisuseWarning.WRONG_CERTIFICATE.report(
                            () -> "the client keeps trying, but " + failed.getMessage() + ": " + problem.advice));
        }
    }

    String cause() {
        return cause;
    }

    String advice() {
        return advice;
    }
}
