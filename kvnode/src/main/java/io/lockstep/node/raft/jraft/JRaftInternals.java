package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.CRC64;
import com.alipay.sofa.jraft.util.CrcUtil;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.SegmentList;
import com.alipay.sofa.jraft.util.Utils;
import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import io.lockstep.node.raft.RaftStartException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides all access to JRaft's private fields and methods, by reflection. They are all looked up before a node
 * starts, so that an incompatible version of JRaft causes a failure at startup instead of during an election.
 * docs/internals/adr/0001-jraft.md explains why each of them is needed.
 *
 * <p>Any thread may call this class. Apart from the node's lock, the internal objects of a JRaft node exist only after
 * {@link NodeImpl#init} has created them.
 */
public final class JRaftInternals {
    /**
     * Resolved lazily, because a static initialiser that fails would report its reason only to the first node in a JVM.
     */
    private static final Supplier<JRaftInternals> RESOLVED =
            Suppliers.memoize(() -> new JRaftInternals(NodeImpl.class));

    private final Field writeLock;
    private final Field logManager;
    private final Field electionTimer;
    private final Field voteTimer;
    private final Field lastLeaderTimestamp;
    private final Field ballotBox;
    private final Field fsmCaller;
    private final Field logsInMemory;
    private final Field checksums;
    private final Field taskEntry;
    private final Field taskDone;
    private final Field taskExpectedTerm;
    private final Constructor<?> newTask;
    private final Method executeApplyingTasks;
    private final Method handleElectionTimeout;

    /** @param node {@link NodeImpl}, except in tests */
    JRaftInternals(Class<?> node) {
        try {
            writeLock = field(node, "writeLock", Lock.class);
            logManager = field(node, "logManager", LogManager.class);
            electionTimer = field(node, "electionTimer", RepeatedTimer.class);
            voteTimer = field(node, "voteTimer", RepeatedTimer.class);
            lastLeaderTimestamp = field(node, "lastLeaderTimestamp", long.class);
            handleElectionTimeout = opened(node.getDeclaredMethod("handleElectionTimeout"));
            ballotBox = field(node, "ballotBox", BallotBox.class);
            fsmCaller = field(node, "fsmCaller", FSMCaller.class);
            logsInMemory = field(LogManagerImpl.class, "logsInMemory", SegmentList.class);
            checksums = field(CrcUtil.class, "CRC_64_THREAD_LOCAL", ThreadLocal.class);
            Class<?> task = Class.forName(node.getName() + "$LogEntryAndClosure");
            taskEntry = field(task, "entry", LogEntry.class);
            taskDone = field(task, "done", Closure.class);
            taskExpectedTerm = field(task, "expectedTerm", long.class);
            newTask = opened(task.getDeclaredConstructor());
            executeApplyingTasks = opened(node.getDeclaredMethod("executeApplyingTasks", List.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "the JRaft on the class path lacks " + e.getMessage() + ": use jraft-core 1.4.1", e);
        }
    }

    /** Refuses the start if a member is missing, or has another type. */
    public static void check() throws RaftStartException {
        try {
            get();
        } catch (IllegalStateException e) {
            throw new RaftStartException(String.valueOf(e.getMessage()), e);
        }
    }

    public static JRaftInternals get() {
        return RESOLVED.get();
    }

    public Lock writeLock(NodeImpl jraft) {
        return (Lock) read(writeLock, jraft);
    }

    public LogManager logManager(NodeImpl jraft) {
        return (LogManager) read(logManager, jraft);
    }

    public RepeatedTimer electionTimer(NodeImpl jraft) {
        return (RepeatedTimer) read(electionTimer, jraft);
    }

    public RepeatedTimer voteTimer(NodeImpl jraft) {
        return (RepeatedTimer) read(voteTimer, jraft);
    }

    BallotBox ballotBox(NodeImpl jraft) {
        return (BallotBox) read(ballotBox, jraft);
    }

    FSMCaller fsmCaller(NodeImpl jraft) {
        return (FSMCaller) read(fsmCaller, jraft);
    }

    /** Returns the entries that JRaft keeps on the heap until they are stored and applied. */
    SegmentList<?> logsInMemory(NodeImpl jraft) {
        return (SegmentList<?>) read(logsInMemory, logManager(jraft));
    }

    /** Returns the instances with which JRaft computes the checksums of entries. */
    @SuppressWarnings("unchecked")
    ThreadLocal<CRC64> checksums() {
        return (ThreadLocal<CRC64>) read(checksums, null);
    }

    /** Appends an entry as {@link NodeImpl#apply} does, but on the calling thread. */
    void append(NodeImpl jraft, LogEntry entry, long expectedTerm, Closure done) {
        try {
            Object task = newTask.newInstance();
            taskEntry.set(task, entry);
            taskDone.set(task, done);
            taskExpectedTerm.setLong(task, expectedTerm);
            executeApplyingTasks.invoke(jraft, List.of(task));
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
    }

    /** Makes the leader's last message older than any timeout. The caller holds the {@link #writeLock}. */
    public void expireLeader(NodeImpl jraft) {
        try {
            lastLeaderTimestamp.setLong(jraft, Utils.monotonicMs() - Integer.MAX_VALUE);
        } catch (IllegalAccessException e) {
            throw unchecked(e);
        }
    }

    /** Does what the election timer does: a follower whose leader has expired forgets it, and asks for pre-votes. */
    public void askForPreVotes(NodeImpl jraft) {
        try {
            handleElectionTimeout.invoke(jraft);
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
    }

    private static RuntimeException unchecked(ReflectiveOperationException e) {
        if (e instanceof InvocationTargetException thrown) {
            Throwables.throwIfUnchecked(thrown.getTargetException());
        }
        return new IllegalStateException(e);
    }

    private static Field field(Class<?> owner, String name, Class<?> type) throws NoSuchFieldException {
        for (Field field : owner.getDeclaredFields()) {
            if (field.getName().equals(name) && type.isAssignableFrom(field.getType())) {
                return opened(field);
            }
        }
        throw new NoSuchFieldException(owner.getSimpleName() + "." + name + " of type " + type.getSimpleName());
    }

    private static <T extends AccessibleObject> T opened(T member) {
        member.setAccessible(true);
        return member;
    }

    private static Object read(Field field, @Nullable Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
