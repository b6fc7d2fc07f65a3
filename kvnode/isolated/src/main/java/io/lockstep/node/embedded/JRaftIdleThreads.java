package io.lockstep.node.embedded;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import com.alipay.sofa.jraft.util.concurrent.DefaultSingleThreadExecutor;
import com.alipay.sofa.jraft.util.concurrent.SingleThreadExecutor;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.jraft.JRaftSystemProperties;
import java.lang.reflect.Field;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Lets the idle threads of JRaft's static pools end, so that closed clusters leave no thread behind. JRaft has no
 * setting for that. Changing its private fields is safe here, because nobody else uses this copy of JRaft.
 */
final class JRaftIdleThreads {
    private static final int IDLE_SECONDS = 2;

    private JRaftIdleThreads() {}

    /** Call it once, before the first node starts. */
    static void expire() throws RaftStartException, ReflectiveOperationException {
        JRaftSystemProperties.apply(); // the pools read these when their classes load
        Class<?> groupPool = Class.forName(ThreadPoolsFactory.class.getName() + "$GlobalThreadPoolHolder");
        expiring((ThreadPoolExecutor) read(groupPool, "INSTANCE", null));
        expiring((ThreadPoolExecutor) read(RpcUtils.class, "RPC_CLOSURE_EXECUTOR", null));
        expiring((ThreadPoolExecutor) read(Utils.class, "CLOSURE_EXECUTOR", null));

        // These executors can't restart a thread, so they are replaced. None of them has started its thread yet.
        Object group = Utils.getDefaultAppendEntriesExecutor();
        SingleThreadExecutor[] senders = (SingleThreadExecutor[]) read(group.getClass(), "children", group);
        DaemonThreads threads = new DaemonThreads("Append-Entries-Thread-Send");
        for (int i = 0; i < senders.length; i++) {
            var tasks = new LinkedBlockingQueue<Runnable>(Utils.MAX_APPEND_ENTRIES_TASKS_PER_THREAD);
            senders[i] =
                    new DefaultSingleThreadExecutor(expiring(new ThreadPoolExecutor(1, 1, 0, SECONDS, tasks, threads)));
        }
    }

    private static ThreadPoolExecutor expiring(ThreadPoolExecutor pool) {
        pool.setKeepAliveTime(IDLE_SECONDS, SECONDS);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static Object read(Class<?> type, String name, @Nullable Object owner) throws ReflectiveOperationException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
