package io.lockstep.isolated;

import io.lockstep.node.junit.internal.ClusterKind;
import io.lockstep.node.junit.internal.ClusterLifecycle;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Adapts {@link IsolatedCluster} and its annotation to the extension's lifecycle. */
final class IsolatedClusterKind implements ClusterKind<IsolatedCluster, Lockstep> {
    @Override
    public Class<IsolatedCluster> type() {
        return IsolatedCluster.class;
    }

    @Override
    public Class<Lockstep> annotation() {
        return Lockstep.class;
    }

    @Override
    public boolean isPerMethod(Lockstep annotation) {
        return annotation.perMethod();
    }

    @Override
    public IsolatedCluster start(Lockstep annotation) {
        IsolatedClusterBuilder builder =
                IsolatedCluster.builder(annotation.nodes()).flags(annotation.flags());
        return (annotation.tls() ? builder.tls() : builder).start();
    }

    @Override
    public IsolatedCluster startDefault() {
        return IsolatedCluster.start(3);
    }

    @Override
    public void recover(IsolatedCluster cluster) {
        cluster.recoverForNextTest();
    }

    @Override
    public void close(IsolatedCluster cluster) {
        cluster.close();
    }

    @Override
    public List<String> endpoints(IsolatedCluster cluster) {
        return cluster.endpoints();
    }

    @Override
    public List<Path> clientTlsFiles(IsolatedCluster cluster) {
        return cluster.generatedTls()
                .map(tls -> List.of(tls.caFile(), tls.clientCertificateFile(), tls.clientKeyFile()))
                .orElse(List.of());
    }

    @Override
    public Map<Class<?>, Function<IsolatedCluster, Object>> parts() {
        return Map.of(IsolatedCluster.class, cluster -> cluster);
    }

    @Override
    public Optional<ClusterLifecycle<IsolatedCluster, Lockstep>> lifecycleOf(ParameterResolver extension) {
        return extension instanceof LockstepExtension own ? Optional.of(own.lifecycle) : Optional.empty();
    }
}
