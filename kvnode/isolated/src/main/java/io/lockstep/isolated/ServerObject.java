package io.lockstep.isolated;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An object of the server's class loader. Every call across the boundary passes through this class.
 *
 * <p>During a call, the thread's context class loader is the server's. Libraries look up their services in it, and the
 * threads that the call starts inherit it. A failure is copied into the JDK's exception types, because the application
 * can't name the server's types, and a test runner can't deserialise them.
 */
final class ServerObject {
    /** Ends a chain of causes that has a cycle. */
    private static final int MAX_CAUSES = 16;

    private final Object target;

    ServerObject(Object target) {
        this.target = target;
    }

    /** Calls a method and returns its result, which has the type that the caller expects. */
    @SuppressWarnings("unchecked")
    <T> T get(String name, Object... arguments) {
        return (T) Objects.requireNonNull(call(name, arguments));
    }

    /** Calls the public method with this name and this number of parameters. */
    @Nullable
    Object call(String name, Object... arguments) {
        Method method = Stream.of(target.getClass().getMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow();
        Thread thread = Thread.currentThread();
        ClassLoader application = thread.getContextClassLoader();
        thread.setContextClassLoader(target.getClass().getClassLoader());
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw translate(e.getTargetException());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(method + " can't be called", e);
        } finally {
            thread.setContextClassLoader(application);
        }
    }

    private static RuntimeException translate(Throwable failure) {
        String message = failure instanceof RuntimeException && failure.getMessage() != null
                ? failure.getMessage()
                : failure.toString();
        RuntimeException copy = failure instanceof IllegalArgumentException
                ? new IllegalArgumentException(message)
                : new IllegalStateException(message);
        copy.setStackTrace(failure.getStackTrace());
        Throwable last = copy;
        Throwable cause = failure.getCause();
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            Exception next = new Exception(cause.toString());
            next.setStackTrace(cause.getStackTrace());
            last.initCause(next);
            last = next;
        }
        return copy;
    }
}
