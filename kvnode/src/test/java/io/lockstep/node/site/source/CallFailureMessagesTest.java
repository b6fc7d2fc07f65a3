package io.lockstep.node.site.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateExpiredException;
import java.util.List;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class CallFailureMessagesTest {
    private static String refused(Status.Code code, KvError error) {
        return CallFailureMessages.ofSource(new CompletionException(
                code.toStatus().withDescription(error.text()).asRuntimeException()));
    }

    private static String broken(Throwable cause) {
        return CallFailureMessages.ofSource(Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(cause)
                .asRuntimeException());
    }

    @Test
    void refusedCaller_learnsWhichSettingIsWrong() {
        assertThat(refused(Status.Code.INVALID_ARGUMENT, KvError.AUTH_FAILED))
                .isEqualTo(
                        "the source refuses this site: it does not accept the name in --site-user or the password in --site-password-file");
        assertThat(refused(Status.Code.INVALID_ARGUMENT, KvError.USER_EMPTY))
                .isEqualTo("the source refuses this site: it has users, so this node needs --site-user and"
                        + " --site-password-file");
        assertThat(refused(Status.Code.PERMISSION_DENIED, KvError.PERMISSION_DENIED))
                .isEqualTo("the source refuses this site: the user of --site-user or --site-cert lacks the permission");
    }

    @Test
    void watchThatEndsForANewLogIn_isExplainedLikeARefusedCall() {
        for (KvError why : List.of(KvError.USER_EMPTY, KvError.INVALID_AUTH_TOKEN, KvError.AUTH_OLD_REVISION)) {
            assertThat(refused(Status.Code.UNAVAILABLE, why)).isEqualTo(refused(Status.Code.INVALID_ARGUMENT, why));
        }
    }

    @Test
    void brokenConnection_isExplainedByItsCause() {
        SSLHandshakeException expired = new SSLHandshakeException("PKIX path validation failed");
        expired.initCause(new CertificateExpiredException("NotAfter: Thu Jan 01 00:00:00 UTC 2026"));

        assertThat(broken(expired))
                .isEqualTo("the source does not answer: its certificate has expired (NotAfter: Thu Jan 01 00:00:00 UTC"
                        + " 2026)");
        assertThat(broken(new SSLHandshakeException("Received fatal alert: certificate_required")))
                .startsWith("the source refuses this site: it does not accept the certificate of --site-cert");
        assertThat(broken(new NotSslRecordException("not an SSL/TLS record: 00")))
                .isEqualTo("the source does not answer: it does not use TLS, so its URL must begin with http://");
        assertThat(broken(new ClosedChannelException()))
                .contains("it closed the connection without an answer; if it is running");
        assertThat(broken(new ConnectException("finishConnect(..) failed with error(-111): Connection refused")))
                .isEqualTo("the source does not answer: Connection refused");
    }

    @Test
    void endedWatch_ofAUserThatMayNotReadAll_saysSo() {
        assertThat(CallFailureMessages.ofWatch(
                        "rpc error: code = PermissionDenied desc = " + KvError.PERMISSION_DENIED.text()))
                .isEqualTo(
                        "the source refuses this site: the user of --site-user or --site-cert may not read all keys there");
    }

    @Test
    void fileThatCanNotBeRead_isNotTheSourcesFault() {
        assertThat(CallFailureMessages.ofSource(Status.FAILED_PRECONDITION
                        .withDescription("--site-password-file \"pw\" can't be read")
                        .asRuntimeException()))
                .isEqualTo("the source can't be asked: --site-password-file \"pw\" can't be read");
    }
}
