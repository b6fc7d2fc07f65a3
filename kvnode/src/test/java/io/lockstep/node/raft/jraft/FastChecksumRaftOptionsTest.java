package io.lockstep.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.CRC64;
import com.alipay.sofa.jraft.util.CrcUtil;
import java.lang.reflect.Field;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FastChecksumRaftOptionsTest {
    @Test
    void checksums_ofAnyLengthAndOffset_areThoseOfJRaft() throws Exception {
        new FastChecksumRaftOptions().isEnableLogEntryChecksum();
        Field ofJRaft = CrcUtil.class.getDeclaredField("CRC_64_THREAD_LOCAL");
        ofJRaft.setAccessible(true);
        assertThat(((ThreadLocal<?>) ofJRaft.get(null)).get()).isNotExactlyInstanceOf(CRC64.class);

        byte[] bytes = new byte[3_000];
        new SplittableRandom(1).nextBytes(bytes);
        for (int length = 0; length < 2_900; length++) {
            CRC64 slow = new CRC64();
            slow.update(bytes, length % 23, length);
            assertThat(CrcUtil.crc64(bytes, length % 23, length)).isEqualTo(slow.getValue());
        }
    }

    @Test
    void checksums_ofLargeArraysAskedAgain_belongToTheirOwnBytes() {
        new FastChecksumRaftOptions().isEnableLogEntryChecksum();
        SplittableRandom random = new SplittableRandom(1);
        byte[][] arrays = new byte[6][10_000];
        Stream.of(arrays).forEach(random::nextBytes);

        for (int call = 0; call < 500; call++) {
            byte[] bytes = arrays[random.nextInt(arrays.length)];
            int offset = random.nextInt(2);
            int length = 9_000 + random.nextInt(2);
            CRC64 slow = new CRC64();
            slow.update(bytes, offset, length);
            assertThat(CrcUtil.crc64(bytes, offset, length)).isEqualTo(slow.getValue());
        }
    }
}
