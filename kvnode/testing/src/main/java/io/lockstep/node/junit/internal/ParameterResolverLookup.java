package io.lockstep.node.junit.internal;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Finds the parameter resolvers of a test. JUnit fails a test if two of them support a parameter, and a list of strings
 * or a client may well come from a parameterized test's source, from Spring, or from the application's own extension.
 * Only those resolvers know what they support, and JUnit has no API that lists them, so this class reads its registry.
 */
final class ParameterResolverLookup {
    private ParameterResolverLookup() {}

    /** Returns none if the registry can't be read. JUnit itself then reports a parameter that two resolvers support. */
    static List<ParameterResolver> of(Executable called, ExtensionContext context) {
        // JUnit constructs an enclosing instance without the extensions of the nested class.
        if (called instanceof Constructor
                && context.getTestClass()
                        .filter(tests -> tests != called.getDeclaringClass())
                        .isPresent()) {
            return of(called, context.getParent().orElseThrow());
        }
        try {
            Object invoker = context.getExecutableInvoker();
            Field registry = invoker.getClass().getDeclaredField("extensionRegistry");
            registry.setAccessible(true);
            List<?> all = (List<?>) registry.getType()
                    .getMethod("getExtensions", Class.class)
                    .invoke(registry.get(invoker), ParameterResolver.class);
            return all.stream().map(ParameterResolver.class::cast).toList();
        } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            return List.of();
        }
    }
}
