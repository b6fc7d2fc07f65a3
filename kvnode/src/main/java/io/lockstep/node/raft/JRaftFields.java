package io.lockstep.node.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import java.lang.reflect.Field;

/** Reads private fields of JRaft's node and its parts. */
final class JRaftFields {
    private JRaftFields() {}

    static <T> T read(NodeImpl jraft, String name, Class<T> type) {
        return read(NodeImpl.class, jraft, name, type);
    }

    static <O, T> T read(Class<O> declaring, O owner, String name, Class<T> type) {
        try {
            Field field = declaring.getDeclaredField(name);
            field.setAccessible(true);
            return type.cast(field.get(owner));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this is not the JRaft that Lockstep needs: use jraft-core 1.4.1", e);
        }
    }
}
