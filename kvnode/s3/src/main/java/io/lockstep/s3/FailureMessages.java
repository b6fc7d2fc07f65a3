package io.lockstep.s3;

import com.google.common.base.Throwables;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.pem.RefusedCertificateException;
import io.lockstep.proto.pem.RefusedCertificateException.Kind;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.time.TimestampFormat;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Turns the failure of a call into a message for the operator. It quotes only a response's error code, because some
 * servers repeat the request's headers in the text.
 */
record FailureMessages(S3Url url, Optional<URI> endpoint, ProxyRoutePlanner routePlanner, Optional<CaBundle> bundle) {
    String ofStore(String permission, RuntimeException failed) {
        String store = "the store" + endpoint.map(at -> " at " + at).orElse("");
        return failed instanceof AwsServiceException refused
                ? ofProxy(refused).orElseGet(() -> refusal(permission, refused))
                : ofLink(store, failed);
    }

    String ofRole(String role, RuntimeException failed) {
        return failed instanceof AwsServiceException refused
                ? ofProxy(refused)
                        .orElse("the token service (STS) refuses the role " + ShellQuoting.of(role) + " ("
                                + code(refused)
                                + "): check the role's name, and that its trust policy admits this caller")
                : ofLink("the token service (STS) for the role " + ShellQuoting.of(role), failed);
    }

    static String ofSetup(RuntimeException failed) {
        if (failed instanceof SetupException) {
            return firstLine(failed);
        }
        return String.valueOf(failed.getMessage()).contains("Unable to load region")
                ? "the bucket's region is unknown: add ?region=NAME to the URL, or set AWS_REGION"
                : "the AWS variables or profile files are wrong: " + firstLine(failed);
    }

    static String firstLine(Throwable failure) {
        return ExceptionMessages.of(failure).lines().findFirst().orElse("");
    }

    private static String code(AwsServiceException refused) {
        return Objects.requireNonNullElse(refused.awsErrorDetails().errorCode(), "status " + refused.statusCode());
    }

    /** Blames the proxy for a refusal without an error code, since the store's own refusals have one. */
    private Optional<String> ofProxy(AwsServiceException refused) {
        return routePlanner
                .last()
                .filter(_ -> code(refused).startsWith("status "))
                .map(proxy -> "the proxy " + proxy + " answers with " + code(refused)
                        + (refused.statusCode() == 407
                                ? ": give its user and password, as in http://USER:PASSWORD@HOST:PORT"
                                : ": check its rules and its log, or bypass it with NO_PROXY"));
    }

    private String refusal(String permission, AwsServiceException refused) {
        String code = code(refused);
        String bucket = "the bucket " + url.bucket();
        return switch (code) {
            case "NoSuchBucket" -> bucket + " does not exist: create it, or correct the URL";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken", "InvalidTokenId" ->
                "the store refuses the credentials (" + code
                        + "): check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or the AWS profile";
            case "AccessDenied", "status 403" ->
                "the store denies access (" + code + "): the credentials need the permission " + permission + " in "
                        + bucket;
            case "PermanentRedirect", "AuthorizationHeaderMalformed", "status 301" ->
                bucket + " is in another region: use the URL "
                        + url.with(
                                "region",
                                refused.awsErrorDetails()
                                        .sdkHttpResponse()
                                        .firstMatchingHeader("x-amz-bucket-region")
                                        .orElse("NAME"));
            case "InvalidBucketName" ->
                "the store refuses the name of " + bucket + ": use 3 to 63 small letters, digits, dots and hyphens";
            case "RequestTimeTooSkewed" ->
                "this machine's clock, " + now() + ", differs too much from the store's: set it";
            default ->
                "the store answers " + permission + " with " + code
                        + ": check its space, its log, and the URL's endpoint";
        };
    }

    private String ofLink(String server, RuntimeException failed) {
        Throwable cause = Throwables.getRootCause(failed);
        String who = server
                + routePlanner
                        .last()
                        .map(proxy -> ", behind the proxy " + proxy + ",")
                        .orElse("");
        if (cause instanceof SetupException) {
            return firstLine(cause);
        }
        Optional<Kind> refusal = Throwables.getCausalChain(failed).stream()
                .flatMap(each -> each instanceof RefusedCertificateException refused
                        ? Stream.of(refused.kind())
                        : Stream.empty())
                .findFirst();
        if (refusal.equals(Optional.of(Kind.OTHER))) {
            return who + " has a certificate that is refused (" + firstLine(cause) + "): replace it";
        }
        if (refusal.equals(Optional.of(Kind.DATES))
                || cause instanceof CertificateExpiredException
                || cause instanceof CertificateNotYetValidException) {
            return who + " has a certificate that is not valid at this machine's time, " + now() + " ("
                    + firstLine(cause) + "): set the clock, or renew the certificate";
        }
        if (refusal.isPresent()
                || Throwables.getCausalChain(failed).stream()
                        .anyMatch(each -> each instanceof CertPathBuilderException
                                || each instanceof CertPathValidatorException)) {
            return who + " has a certificate from an authority that is not trusted: "
                    + bundle.map(given -> "add the authority's certificate to " + ShellQuoting.of(given.file())
                                    + ", which is " + given.setting())
                            .orElse("set AWS_CA_BUNDLE to a PEM file with the authority's certificate");
        }
        if (cause instanceof CertificateException || cause instanceof SSLPeerUnverifiedException) {
            return who + " has a certificate that does not fit (" + firstLine(cause)
                    + "): use a host name that it lists";
        }
        if (cause instanceof SSLException && firstLine(cause).contains("unrecognized SSL message")) {
            return who + " does not speak TLS: correct the port, or write http://";
        }
        return who + " does not answer: " + (cause instanceof UnknownHostException ? unknown(cause) : firstLine(cause));
    }

    private String unknown(Throwable lookUp) {
        String host = firstLine(lookUp).split(":")[0];
        return "the host name " + host + " is unknown"
                + (endpoint.isPresent()
                                && host.equals(
                                        url.bucket() + "." + endpoint.get().getHost())
                        ? ": use the URL " + url.with("addressing_style", "path")
                        : "");
    }

    private static String now() {
        return TimestampFormat.of(System.currentTimeMillis());
    }
}
