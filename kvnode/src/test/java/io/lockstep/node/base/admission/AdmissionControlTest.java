package io.lockstep.node.base.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.tls.LogLines;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("full")
class AdmissionControlTest {
    private final AdmissionControl control = TestAdmission.control();

    @AutoClose
    private final LogLines log = new LogLines(AdmissionControl.class);

    @ParameterizedTest
    @EnumSource(names = {"INCOMPLETE_FRAME", "SEND_BUFFERS", "EXPIRED_CALLS"})
    void drops_forLackOfAResource_areAllCounted_andWarnOnce(DropReason reason) {
        control.reportDrop(reason, "first");
        control.reportDrop(reason, "second");

        assertThat(control.dropCount(reason)).isEqualTo(2);
        assertThat(log.warnings()).singleElement().asString().contains("first", reason.text, reason.remedy);
    }

    @Test
    void drop_thatOnlyTheClientHasCaused_isNoWarning() {
        control.reportDrop(DropReason.NO_PROTOCOL, "client");

        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void connectionsAtTheirStreamLimit_areAllCounted_andWarnOnce() {
        control.reportStreamLimit("first", 100);
        control.reportStreamLimit("second", 100);

        assertThat(control.streamLimitCount()).isEqualTo(2);
        assertThat(log.warnings()).hasSize(1);
    }
}
