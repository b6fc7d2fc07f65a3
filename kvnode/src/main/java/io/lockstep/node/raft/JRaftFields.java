package io.lockstep.node.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import java.lang.reflect.Field;

/** Reads private fields of JRaft's node. */
final class JRaftFields {
    private JRaftFields() {}

    static <T> T read(NodeImpl jraft, String name, Class<T> type) {
        try {
            Field field = NodeImpl.class.getDeclaredField(name);
            field.setAccessible(true);
            return type.cast(field.get(jraft));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this is not the JRaft that Lockstep needs: use jraft-core 1.4.1", e);
        }
    }
}
