package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.PeerId;
import io.lockstep.node.raft.PeerAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerIdsTest {
    /** JRaft stores members as text, and sends them as text. */
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:2380, 127.0.0.1",
        "n1.example.:2380, n1.example.",
        "[::1]:2380, ::1",
        "[FD00:0::1]:2380, fd00::1"
    })
    void address_throughTheTextOfJRaft_isTheSame(String typed, String host) {
        PeerAddress address = PeerAddress.parse(typed, 3);
        PeerId read = new PeerId();
        assertThat(read.parse(PeerIds.of(address).toString())).isTrue();
        assertThat(PeerIds.address(read)).isEqualTo(address).isEqualTo(new PeerAddress(host, 2380, 3));
        // A member that fetches a snapshot splits the address at its colons.
        assertThat(PeerIds.endpoint(address).split(":")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"::1:2380", "[::]:2380", "0.0.0.0:1", "[fe80::1%eth0]:1", "[n1]:1", "n~1:1", "n1", "n1:0", ":1"})
    void addressThatOthersCantReach_isRefused(String typed) {
        assertThatThrownBy(() -> PeerAddress.parse(typed, 0)).isInstanceOf(IllegalArgumentException.class);
    }
}
