package io.lockstep.node.junit;

import io.grpc.Channel;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.internal.ClusterKind;
import io.lockstep.node.junit.internal.ClusterLifecycle;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Adapts {@link EmbeddedCluster} and its annotation to the extension's lifecycle. */
final class EmbeddedClusterKind implements ClusterKind<EmbeddedCluster, Lockstep> {
    @Override
    public Class<EmbeddedCluster> type() {
        return EmbeddedCluster.class;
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
    public EmbeddedCluster start(Lockstep annotation) {
        return EmbeddedCluster.start(annotation.nodes());
    }

    @Override
    public EmbeddedCluster startDefault() {
        return EmbeddedCluster.start(3);
    }

    @Override
    public void recover(EmbeddedCluster cluster) {
        cluster.recover();
    }

    @Override
    public void close(EmbeddedCluster cluster) {
        cluster.close();
    }

    @Override
    public List<String> endpoints(EmbeddedCluster cluster) {
        return cluster.endpoints();
    }

    @Override
    public List<Path> clientTlsFiles(EmbeddedCluster cluster) {
        return List.of();
    }

    @Override
    public Map<Class<?>, Function<EmbeddedCluster, Object>> parts() {
        return Map.of(EmbeddedCluster.class, cluster -> cluster, Channel.class, cluster -> cluster.channel(0));
    }

    @Override
    public Optional<ClusterLifecycle<EmbeddedCluster, Lockstep>> lifecycleOf(ParameterResolver extension) {
        return extension instanceof LockstepExtension own ? Optional.of(own.lifecycle) : Optional.empty();
    }
}
