package io.lockstep.node.site.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.base.admission.MemoryPlan;
import org.junit.jupiter.api.Test;

final class SiteMemoryTest {
    @Test
    void defaultHeap_keepsTheDocumentedLimits() {
        SiteMemory memory = new SiteMemory(MemoryPlan.FULL.heapBytes());
        Event tiny = Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8("abc"))
                        .setModRevision(2))
                .build();

        assertThat(memory.revisionBytes())
                .isGreaterThan((8L << 20) / tiny.getSerializedSize() * SiteMemory.sizeOf(tiny));
        assertThat(memory.responseBytes()).as("the highest --max-request-bytes").isGreaterThan(65 << 20);
    }
}
