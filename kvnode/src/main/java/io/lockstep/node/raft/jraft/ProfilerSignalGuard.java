package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents JRaft from taking over SIGUSR2, by restoring the handler that the signal had before JRaft was loaded.
 *
 * <p><b>Problem.</b> When JRaft's class NodeImpl is initialised, it installs a SIGUSR2 handler that writes metrics into
 * files. But HotSpot uses the same signal to suspend threads, for instance to take samples for Java Flight Recorder.
 * With JRaft's handler installed, a profile contains no samples, and each attempt to take a sample starts a thread that
 * writes files.
 *
 * <p><b>Rule.</b> This class saves the current handler, initialises NodeImpl, and then restores the saved handler. Java
 * returns the current handler only when it is replaced, so this class temporarily installs a handler that does nothing.
 * If HotSpot tries to take a sample at that moment, the sample is lost, which HotSpot tolerates.
 *
 * <p>HotSpot's native handler needs the flag SA_SIGINFO, and it still has that flag after it is restored. The reason is
 * that both the JVM and Signal.handle install handlers with SA_SIGINFO (observed with strace on JDK 17 and 25).
 */
final class ProfilerSignalGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ProfilerSignalGuard.class);
    private static final String NAME = "USR2";

    private ProfilerSignalGuard() {}

    /** Initialises NodeImpl and restores the SIGUSR2 handler. No effect if it is already initialised. Any thread. */
    static void keepFromJraft() {
        try {
            Signal signal = new Signal();
            // All class loaders share this lock, which matters because other code in the JVM may load JRaft too.
            synchronized (signal.type) {
                Object before = signal.handle(signal.newIdleHandler());
                try {
                    initialise(NodeImpl.class);
                } finally {
                    signal.handle(before);
                }
            }
        } catch (ReflectiveOperationException e) {
            LOG.debug(
                    "this JVM does not allow a handler for SIG{}, so JRaft's handler is not installed either", NAME, e);
        }
    }

    /** Calls {@code sun.misc.Signal} by reflection: javac warns of each direct use, and no option silences it. */
    private static final class Signal {
        private final Class<?> type = Class.forName("sun.misc.Signal");
        private final Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
        private final Object signal = type.getConstructor(String.class).newInstance(NAME);

        Signal() throws ReflectiveOperationException {}

        /** Installs a signal handler and returns the previous one. */
        @Nullable
        Object handle(@Nullable Object handler) throws ReflectiveOperationException {
            return type.getMethod("handle", type, handlerType).invoke(null, signal, handler);
        }

        Object newIdleHandler() {
            return Proxy.newProxyInstance(
                    Signal.class.getClassLoader(), new Class<?>[] {handlerType}, (proxy, method, arguments) -> null);
        }
    }

    private static void initialise(Class<?> type) {
        try {
            Class.forName(type.getName(), true, type.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new AssertionError("a class file is missing from the place that it was loaded from: " + type, e);
        }
    }
}
