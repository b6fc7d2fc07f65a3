package io.lockstep.node.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.DowngradeRequest;
import io.lockstep.api.DowngradeResponse;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.error.KvException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DowngradeHandlerTest {
    private static DowngradeResponse response(DowngradeRequest.DowngradeAction action, String version) {
        return DowngradeHandler.answer(
                DowngradeRequest.newBuilder()
                        .setAction(action)
                        .setVersion(version)
                        .build(),
                EtcdApiVersion.DEFAULT.series());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3", "x", "3.4.0.0", "v3.4"})
    void validate_noVersion_isRefused(String target) {
        assertThatThrownBy(() -> response(DowngradeRequest.DowngradeAction.VALIDATE, target))
                .isInstanceOf(KvException.Rejected.class)
                .hasMessage("etcdserver: wrong downgrade target version format");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.7", "3.5", "3.4", "3.3", "4.4", "2.4.0"})
    void validate_anotherLevel_isRefused(String target) {
        assertThatThrownBy(() -> response(DowngradeRequest.DowngradeAction.VALIDATE, target))
                .hasMessage("etcdserver: invalid downgrade target version");
    }

    @Test
    void enable_evenTheLevelBefore_isRefused() {
        assertThatThrownBy(() -> response(DowngradeRequest.DowngradeAction.ENABLE, "3.6"))
                .hasMessageStartingWith("lockstep: there is no older level");
    }

    @Test
    void cancel_nothingUnderWay_isAnsweredAsByTheReportedVersion() {
        DowngradeRequest cancel = DowngradeRequest.newBuilder()
                .setAction(DowngradeRequest.DowngradeAction.CANCEL)
                .build();

        assertThat(DowngradeHandler.answer(cancel, EtcdApiVersion.DEFAULT).getVersion())
                .isEqualTo("3.7");
        assertThatThrownBy(() -> DowngradeHandler.answer(cancel, new EtcdApiVersion(5, 0)))
                .hasMessage("etcdserver: no inflight downgrade job");
    }

    @Test
    void validate_theLevelBefore_answersTheClustersVersion() {
        assertThat(response(DowngradeRequest.DowngradeAction.VALIDATE, "3.6.0").getVersion())
                .isEqualTo("3.7");
    }
}
