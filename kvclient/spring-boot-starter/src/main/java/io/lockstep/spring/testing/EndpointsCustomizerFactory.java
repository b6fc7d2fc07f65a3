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
    /** The annotation is referred to by name, since most applications with this starter lack the embedded cluster. */
    private static final String ANNOTATION = "io.lockstep.node.junit.Lockstep";

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> tests, List<ContextConfigurationAttributes> attributes) {
        Class<?> owner = owner(tests);
        return owner == null ? null : new EndpointsContextCustomizer(owner);
    }

    /**
     * Returns the nearest class with the annotation, or null if there is none. Nested classes without one share its
     * cluster.
     */
    static @Nullable Class<?> owner(Class<?> tests) {
        if (MergedAnnotations.from(tests, SearchStrategy.TYPE_HIERARCHY).isPresent(ANNOTATION)) {
            return tests;
        }
        return ClassUtils.isInnerClass(tests) ? owner(tests.getEnclosingClass()) : null;
    }
}
