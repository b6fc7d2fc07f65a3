package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.lockstep.node.raft.RaftStartException;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the peer addresses and the group executors that are in use in this JVM. This mutable state has to be static,
 * because JRaft itself keeps its executors and nodes in static fields, keyed by group id and by address.
 *
 * <p>JRaft never releases a registered executor, and refuses to register a second executor for the same group. An
 * executor therefore stays registered for the life of the JVM.
 */
public final class JvmRaftGroupRegistry {
    public static final JvmRaftGroupRegistry INSTANCE = new JvmRaftGroupRegistry();

    private final Map<String, GroupExecutor> executors = new HashMap<>();
    private final Map<String, User> nodesByAddress = new HashMap<>();

    private record User(String groupId, String name) {}

    private JvmRaftGroupRegistry() {
        ProfilerSignalGuard.keepFromJraft();
    }

    /** Reserves an address for a node of a group, and registers the executor of the group. */
    public synchronized void acquire(String groupId, String hostPort, String who) throws RaftStartException {
        User other = nodesByAddress.get(hostPort);
        if (other != null) {
            throw new RaftStartException("peer address " + hostPort + " is already used in this process by "
                    + other.name() + ": close that node first, or give this one another peer address");
        }
        executorOf(groupId).setHasNodes(true);
        nodesByAddress.put(hostPort, new User(groupId, who));
    }

    public synchronized void release(String hostPort) {
        User user = nodesByAddress.remove(hostPort);
        if (user != null) {
            executorOf(user.groupId()).setHasNodes(users(user.groupId()) > 0);
        }
    }

    private GroupExecutor executorOf(String groupId) {
        GroupExecutor executor = executors.get(groupId);
        if (executor == null) {
            executor = new GroupExecutor(groupId);
            ThreadPoolsFactory.registerThreadPool(groupId, executor);
            executors.put(groupId, executor);
        }
        return executor;
    }

    /** How many nodes of this group run in this JVM. */
    public synchronized long users(String groupId) {
        return nodesByAddress.values().stream()
                .filter(user -> user.groupId().equals(groupId))
                .count();
    }
}
