package io.lockstep.node.junit.internal;

import java.lang.annotation.Annotation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * What {@link ClusterLifecycle} needs to know about an embedded or an isolated cluster.
 *
 * @param <C> the type of the cluster
 * @param <A> the annotation that asks for one
 */
public interface ClusterKind<C, A extends Annotation> {
    Class<C> type();

    Class<A> annotation();

    boolean isPerMethod(A annotation);

    C start(A annotation);

    /** Starts the cluster of a test that registers the extension with neither an annotation nor a builder. */
    C startDefault();

    void recover(C cluster);

    void close(C cluster);

    List<String> endpoints(C cluster);

    /** Returns the CA's certificate, the client's certificate and its key, or nothing if the cluster has no TLS. */
    List<Path> clientTlsFiles(C cluster);

    /** Returns the parameter types that only this kind supports, including the cluster's own, with their values. */
    Map<Class<?>, Function<C, Object>> parts();

    /** Returns the lifecycle of another extension, if that manages the same kind of cluster. */
    Optional<ClusterLifecycle<C, A>> lifecycleOf(ParameterResolver extension);
}
