package io.lockstep.spring.testing;

import io.lockstep.isolated.ClusterTls;
import io.lockstep.isolated.IsolatedCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The clusters that the two annotations named {@code @Lockstep} start. An application usually has only one of their
 * artifacts, or neither. So each annotation is referred to by name, and only its own constant uses its classes.
 */
enum TestCluster {
    EMBEDDED("io.lockstep.node.junit.Lockstep") {
        @Override
        Optional<Map<String, Object>> properties(Class<?> tests) {
            return io.lockstep.node.junit.LockstepExtension.sharedBy(tests)
                    .map(cluster -> Map.of(
                            ENDPOINTS, String.join(",", cluster.link(LINK).endpoints())));
        }

        @Override
        boolean isRunningFor(Class<?> tests) {
            return io.lockstep.node.junit.LockstepExtension.sharedBy(tests).isPresent();
        }
    },
    ISOLATED("io.lockstep.isolated.Lockstep") {
        @Override
        Optional<Map<String, Object>> properties(Class<?> tests) {
            return io.lockstep.isolated.LockstepExtension.sharedBy(tests).map(this::propertiesOf);
        }

        private Map<String, Object> propertiesOf(IsolatedCluster cluster) {
            List<String> endpoints = cluster.link(LINK).endpoints();
            if (!endpoints.get(0).startsWith("https://")) {
                return Map.of(ENDPOINTS, String.join(",", endpoints));
            }
            ClusterTls tls = cluster.tls();
            return Map.of(
                    ENDPOINTS,
                    String.join(",", endpoints),
                    "lockstep.tls.ca",
                    tls.caFile(),
                    "lockstep.tls.certificate",
                    tls.clientCertificateFile(),
                    "lockstep.tls.key",
                    tls.clientKeyFile());
        }

        @Override
        boolean isRunningFor(Class<?> tests) {
            return io.lockstep.isolated.LockstepExtension.sharedBy(tests).isPresent();
        }
    };

    private static final String ENDPOINTS = "lockstep.endpoints";

    /** The application gets its own link to the cluster, so that a test can cut it off. */
    private static final String LINK = "application";

    private final String annotation;

    TestCluster(String annotation) {
        this.annotation = annotation;
    }

    String annotation() {
        return annotation;
    }

    /** Returns the properties that connect the application. It is empty if the class's methods share no cluster. */
    abstract Optional<Map<String, Object>> properties(Class<?> tests);

    abstract boolean isRunningFor(Class<?> tests);
}
