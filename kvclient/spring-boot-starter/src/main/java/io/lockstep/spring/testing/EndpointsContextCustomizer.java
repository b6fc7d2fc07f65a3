package io.lockstep.spring.testing;

import java.util.Map;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Sets {@code lockstep.endpoints} with the highest precedence. Spring shares an application context among test classes
 * whose customizers are equal. This customizer is equal only for the same test class, since each class has its own
 * cluster.
 *
 * @param tests the class with the annotation
 */
record EndpointsContextCustomizer(Class<?> tests, TestCluster cluster) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        Map<String, Object> properties = cluster.properties(configuration.getTestClass())
                .orElseThrow(() -> new IllegalStateException("@Lockstep on " + tests.getName()
                        + " starts no cluster before the application: remove perMethod = true"));
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("@Lockstep", properties));
    }
}
