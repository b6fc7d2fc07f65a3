package io.lockstep.spring.testing;

import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Closes the application context before its cluster stops. Otherwise Spring would cache it for other test classes,
 * which can't use it.
 */
final class TestClusterEnd implements TestExecutionListener {
    @Override
    public void afterTestClass(TestContext context) {
        if (context.getTestClass().equals(TestClusterFactory.owner(context.getTestClass()))) {
            context.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
    }
}
