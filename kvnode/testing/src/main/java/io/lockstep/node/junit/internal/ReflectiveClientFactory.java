package io.lockstep.node.junit.internal;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Opens a test's {@code KvClient} by reflection. This module can't depend on the client, whose own tests use it, and a
 * test with another client library does not need ours on its class path.
 *
 * @param tlsFiles as {@link ClusterKind#clientTlsFiles} returns them
 */
record ReflectiveClientFactory(List<Path> tlsFiles, ExtensionContext context) {
    static boolean isClient(Type type) {
        return type.getTypeName().equals("io.lockstep.client.KvClient");
    }

    /** Returns a client with the default settings, which is closed when the class or method of the context ends. */
    Object open(Class<?> type, List<String> endpoints) {
        Object builder = requireNonNull(ReflectionSupport.invokeMethod(method(type, "builder"), null));
        ReflectionSupport.invokeMethod(method(builder.getClass(), "endpoints", Collection.class), builder, endpoints);
        if (!tlsFiles.isEmpty()) {
            Class<?> tls = ReflectionSupport.tryToLoadClass("io.lockstep.client.ClientTls", type.getClassLoader())
                    .getOrThrow(IllegalStateException::new);
            Object settings = ReflectionSupport.newInstance(
                    tls, tlsFiles.stream().map(Optional::of).toArray());
            ReflectionSupport.invokeMethod(method(builder.getClass(), "tls", tls), builder, settings);
        }
        Object client = requireNonNull(ReflectionSupport.invokeMethod(method(builder.getClass(), "build"), builder));
        CleanupAction.after(context, () -> ReflectionSupport.invokeMethod(method(type, "close"), client));
        return client;
    }

    private static Method method(Class<?> type, String name, Class<?>... parameters) {
        return ReflectionSupport.findMethod(type, name, parameters).orElseThrow();
    }
}
