package io.lockstep.node.base.admission;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectingClientsTest {
    @Test
    void longestWait_ofOneCrowd_isForgottenWithTheNext() {
        ConnectingClients connecting = new ConnectingClients();
        for (int i = 0; i < 30; i++) {
            connecting.onWaitEnded(MILLISECONDS.toNanos(i == 25 ? 9_000 : 600), 0);
        }
        assertThat(connecting.longestWaitNanos()).isEqualTo(MILLISECONDS.toNanos(9_000));

        connecting.onOpenConnections(0, MILLISECONDS.toNanos(3_000));
        connecting.onOpenConnections(250, MILLISECONDS.toNanos(3_100));
        assertThat(connecting.longestWaitNanos()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "20, 500, 10, true",
        "90, 20000, 1000, true",
        "19, 9000, 10, false",
        "900, 400, 1, false",
        "90, 900, 300, false"
    })
    void crowd_isManyLongWaitsAtOnce_andEndsWithThem(int count, long waitMillis, long gapMillis, boolean crowd) {
        ConnectingClients connecting = new ConnectingClients();
        long nowNanos = 0;
        for (int i = 0; i < count; i++) {
            nowNanos += MILLISECONDS.toNanos(gapMillis);
            connecting.onWaitEnded(MILLISECONDS.toNanos(waitMillis), nowNanos);
        }
        assertThat(connecting.isCrowd(nowNanos)).isEqualTo(crowd);
        assertThat(connecting.isCrowd(nowNanos + MILLISECONDS.toNanos(Math.max(500, 5 * gapMillis))))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"20, 0, true", "5, 0, false", "150, 150, false"})
    void crowd_isAlsoAQuickRiseOfOpenConnections_butNoTurnover(int openedPerTick, int closedPerTick, boolean crowd) {
        ConnectingClients connecting = new ConnectingClients();
        long open = 5_000;
        boolean noticed = false;
        for (long millis = 0; millis < 10_000; millis += 100) {
            open += openedPerTick - closedPerTick;
            for (int i = 0; i < openedPerTick; i++) {
                connecting.onWaitEnded(0, MILLISECONDS.toNanos(millis));
            }
            connecting.onOpenConnections(open, MILLISECONDS.toNanos(millis));
            noticed |= connecting.isCrowd(MILLISECONDS.toNanos(millis));
        }

        assertThat(noticed).isEqualTo(crowd);
        assertThat(connecting.isCrowd(MILLISECONDS.toNanos(11_000))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"10, 5000, true", "100, 5000, false", "10, 11000, false"})
    void crowd_goesOnForAWhile_ifManyClientsLogInWithoutWaiting(long gapMillis, long untilMillis, boolean crowd) {
        ConnectingClients connecting = new ConnectingClients();
        for (int i = 0; i < 20; i++) {
            connecting.onWaitEnded(MILLISECONDS.toNanos(600), 0);
        }

        for (long millis = 1_000; millis <= untilMillis; millis += gapMillis) {
            connecting.onWaitEnded(0, MILLISECONDS.toNanos(millis));
        }

        assertThat(connecting.isCrowd(MILLISECONDS.toNanos(untilMillis))).isEqualTo(crowd);
    }
}
