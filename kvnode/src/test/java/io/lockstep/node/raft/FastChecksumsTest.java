package io.lockstep.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.CRC64;
import com.alipay.sofa.jraft.util.CrcUtil;
import java.lang.reflect.Field;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FastChecksumsTest {
    @Test
    void checksums_ofAnyLengthAndOffset_areThoseOfJRaft() throws Exception {
        var unused = new FastChecksums().isEnableLogEntryChecksum();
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
}
