package io.lockstep.node.junit;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Opens a test's {@code KvClient} by reflection. This module can't depend on the client, whose own tests use it, and a
 * test with another client library does not need ours on its class path.
 */
final class ReflectiveClientFactory {
    private ReflectiveClientFactory() {}

    static boolean isClient(Type type) {
        return type.getTypeName().equals("io.lockstep.client.KvClient");
    }

    /** Returns a client with the default settings, which is closed when the class or method of the context ends. */
    static Object open(Class<?> type, List<String> endpoints, ExtensionContext context) {
        Object builder = ReflectionSupport.invokeMethod(method(type, "builder"), null);
        ReflectionSupport.invokeMethod(method(builder.getClass(), "endpoints", Collection.class), builder, endpoints);
        Object client = ReflectionSupport.invokeMethod(method(builder.getClass(), "build"), builder);
        CleanupAction.after(context, () -> ReflectionSupport.invokeMethod(method(type, "close"), client));
        return client;
    }

    private static Method method(Class<?> type, String name, Class<?>... parameters) {
        return ReflectionSupport.findMethod(type, name, parameters).orElseThrow();
    }
}
