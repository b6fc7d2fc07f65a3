package io.lockstep.node.junit.internal;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/**
 * An action that JUnit runs after the last callback of a class or method, so other extensions can still use the cluster
 * in their callbacks. The action that was added last runs first.
 */
@SuppressWarnings("deprecation") // JUnit before 5.13 needs CloseableResource; later ones warn without AutoCloseable.
record CleanupAction(Runnable action) implements Store.CloseableResource, AutoCloseable {
    static void after(ExtensionContext context, Runnable action) {
        context.getStore(Namespace.create(CleanupAction.class)).put(new Object(), new CleanupAction(action));
    }

    @Override
    public void close() {
        action.run();
    }
}
