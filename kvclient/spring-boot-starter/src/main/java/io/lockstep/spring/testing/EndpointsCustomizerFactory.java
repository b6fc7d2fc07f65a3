package io.lockstep.spring.testing;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.util.ClassUtils;

/** Sets the endpoints for test classes with {@code @Lockstep}, and for classes nested in them. */
final class EndpointsCustomizerFactory implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> tests, List<ContextConfigurationAttributes> attributes) {
        return nearest(tests);
    }

    /**
     * Returns the customizer of the nearest class with the annotation, or null if there is none. Nested classes without
     * one share its cluster.
     */
    static @Nullable EndpointsContextCustomizer nearest(Class<?> tests) {
        for (TestCluster cluster : TestCluster.values()) {
            if (MergedAnnotations.from(tests, SearchStrategy.TYPE_HIERARCHY).isPresent(cluster.annotation())) {
                return new EndpointsContextCustomizer(tests, cluster);
            }
        }
        return ClassUtils.isInnerClass(tests) ? nearest(tests.getEnclosingClass()) : null;
    }
}
