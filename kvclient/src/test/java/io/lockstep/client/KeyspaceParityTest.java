package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The blocking and the asynchronous keyspace have the same names, parameters and results. */
final class KeyspaceParityTest {
    private static final Set<String> TO_THE_TWIN = Set.of("async", "blocking");

    @Test
    void methods_ofBothKeyspaces_match() {
        assertThat(signatures(AsyncKeyspace.class)).hasSizeGreaterThan(20).isEqualTo(signatures(Keyspace.class));
    }

    private static List<String> signatures(Class<?> keyspace) {
        return Arrays.stream(keyspace.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .filter(method -> !method.isAnnotationPresent(Deprecated.class))
                .filter(method -> !TO_THE_TWIN.contains(method.getName()))
                .map(method ->
                        method.getName() + Arrays.toString(method.getGenericParameterTypes()) + ": " + result(method))
                .sorted()
                .toList();
    }

    private static String result(Method method) {
        Type type = method.getGenericReturnType();
        if (type instanceof ParameterizedType future && future.getRawType() == CompletableFuture.class) {
            return future.getActualTypeArguments()[0].getTypeName();
        }
        if (type instanceof Class<?> plain) {
            return plain == method.getDeclaringClass()
                    ? "the same keyspace"
                    : MethodType.methodType(plain).wrap().returnType().getTypeName();
        }
        return type.getTypeName();
    }
}
