package io.lockstep.node.junit;

import io.grpc.Channel;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The kinds of parameter that the extension can inject into a test, recognised by their types. */
enum InjectableParameter {
    CLUSTER,
    CHANNEL,
    ENDPOINT_ARRAY,
    ENDPOINT_LIST,
    CLIENT,
    NODE_CLIENTS;

    static Optional<InjectableParameter> of(Parameter parameter) {
        return Stream.of(values()).filter(each -> each.fits(parameter)).findFirst();
    }

    private boolean fits(Parameter parameter) {
        Class<?> type = parameter.getType();
        return switch (this) {
            case CLUSTER -> type == EmbeddedCluster.class;
            case CHANNEL -> type == Channel.class;
            case ENDPOINT_ARRAY -> type == String[].class;
            case ENDPOINT_LIST -> type == List.class && elementOf(parameter) == String.class;
            case CLIENT -> ReflectiveClientFactory.isClient(type);
            case NODE_CLIENTS -> type == List.class && ReflectiveClientFactory.isClient(elementOf(parameter));
        };
    }

    Object from(EmbeddedCluster cluster, Parameter parameter, ExtensionContext context) {
        return switch (this) {
            case CLUSTER -> cluster;
            case CHANNEL -> cluster.channel(0);
            case ENDPOINT_ARRAY -> cluster.endpoints().toArray(String[]::new);
            case ENDPOINT_LIST -> cluster.endpoints();
            case CLIENT -> ReflectiveClientFactory.open(parameter.getType(), cluster.endpoints(), context);
            case NODE_CLIENTS ->
                cluster.endpoints().stream()
                        .map(node ->
                                ReflectiveClientFactory.open((Class<?>) elementOf(parameter), List.of(node), context))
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
