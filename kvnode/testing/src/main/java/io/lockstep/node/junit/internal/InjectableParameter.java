package io.lockstep.node.junit.internal;

import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The kinds of parameter that the extension can inject into a test, recognised by their types. */
enum InjectableParameter {
    PART_OF_CLUSTER,
    ENDPOINT_ARRAY,
    ENDPOINT_LIST,
    CLIENT,
    NODE_CLIENTS;

    static Optional<InjectableParameter> of(Parameter parameter, ClusterKind<?, ?> kind) {
        return Stream.of(values()).filter(each -> each.fits(parameter, kind)).findFirst();
    }

    private boolean fits(Parameter parameter, ClusterKind<?, ?> kind) {
        Class<?> type = parameter.getType();
        return switch (this) {
            case PART_OF_CLUSTER -> kind.parts().containsKey(type);
            case ENDPOINT_ARRAY -> type == String[].class;
            case ENDPOINT_LIST -> type == List.class && elementOf(parameter) == String.class;
            case CLIENT -> ReflectiveClientFactory.isClient(type);
            case NODE_CLIENTS -> type == List.class && ReflectiveClientFactory.isClient(elementOf(parameter));
        };
    }

    <C> Object from(ClusterKind<C, ?> kind, C cluster, Parameter parameter, ExtensionContext context) {
        ReflectiveClientFactory clients = new ReflectiveClientFactory(kind.clientTlsFiles(cluster), context);
        return switch (this) {
            case PART_OF_CLUSTER ->
                Objects.requireNonNull(kind.parts().get(parameter.getType())).apply(cluster);
            case ENDPOINT_ARRAY -> kind.endpoints(cluster).toArray(String[]::new);
            case ENDPOINT_LIST -> kind.endpoints(cluster);
            case CLIENT -> clients.open(parameter.getType(), kind.endpoints(cluster));
            case NODE_CLIENTS ->
                kind.endpoints(cluster).stream()
                        .map(node -> clients.open((Class<?>) elementOf(parameter), List.of(node)))
                        .toList();
        };
    }

    /**
     * Counts from the last parameter, since the generic signature of an inner class's constructor lacks the enclosing
     * instance. {@link Parameter#getParameterizedType} then returns the raw type, unless javac had {@code -parameters}.
     */
    private static Type elementOf(Parameter list) {
        List<Parameter> all = List.of(list.getDeclaringExecutable().getParameters());
        Type[] types = list.getDeclaringExecutable().getGenericParameterTypes();
        return types[all.indexOf(list) + types.length - all.size()] instanceof ParameterizedType type
                ? type.getActualTypeArguments()[0]
                : Object.class;
    }
}
