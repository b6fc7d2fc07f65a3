package io.lockstep.spring.testing;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Closes the application context before its cluster stops. Otherwise Spring would cache it for other test classes,
 * which can't use it. A nested class with other settings has a context of its own, which is closed at the same time.
 */
final class ContextClosingListener implements TestExecutionListener {
    /** The classes that have ended, each with the owner of its cluster. JUnit's threads add and remove them. */
    private static final Map<TestContext, Class<?>> ENDED = new ConcurrentHashMap<>();

    @Override
    public void afterTestClass(TestContext context) {
        EndpointsContextCustomizer nearest = EndpointsCustomizerFactory.nearest(context.getTestClass());
        if (nearest == null) {
            return;
        }
        Class<?> owner = nearest.tests();
        ENDED.put(context, owner);
        // The owner of an inherited nested class is a superclass, which neither runs nor ends.
        if (owner.equals(context.getTestClass()) || !nearest.cluster().isRunningFor(owner)) {
            for (TestContext each : List.copyOf(ENDED.keySet())) {
                if (ENDED.remove(each, owner)) {
                    each.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
                }
            }
        }
    }
}
