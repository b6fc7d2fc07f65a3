package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.network.Http2FrameSplitter.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class Http2FrameSplitterTest {
    @Test
    void frames_arrivingByteByByte_areFoundWithoutPrefacePaddingAndExcess() {
        String large = "010000" + "0000" + "00000001" + "00".repeat(1 << 16);
        String empty = "000000" + "0400" + "00000000";
        String padded = "000009" + "012c" + "00000003" + "02" + "0000000010" + "2a" + "0000";
        Http2FrameSplitter splitter = new Http2FrameSplitter(2);
        List<Frame> frames = new ArrayList<>();

        for (byte each : HexFormat.of().parseHex("ffff" + large + empty + padded)) {
            frames.addAll(splitter.add(new byte[] {each}, 1));
        }

        assertThat(frames)
                .containsExactly(
                        new Frame(0, 0, 1, ByteBuffer.allocate(Http2FrameSplitter.MAX_PAYLOAD_BYTES), 48 << 10),
                        new Frame(4, 0, 0, ByteBuffer.allocate(0), 0),
                        new Frame(1, 0x2c, 3, ByteBuffer.wrap(new byte[] {0x2a}), 0));
    }
}
