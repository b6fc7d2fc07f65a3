package io.lockstep.node.junit;

import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.embedded.EmbeddedClusterBuilder;
import io.lockstep.node.junit.internal.ClusterLifecycle;
import java.lang.reflect.Method;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/**
 * Starts a cluster for tests that are annotated with {@link Lockstep}, or that register this extension in a field:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final LockstepExtension LOCKSTEP = LockstepExtension.ofThree();
 * }</pre>
 *
 * <p>With a static field, all methods of the class share one cluster, and take turns if JUnit runs them in parallel.
 * With an instance field, each test instance gets its own.
 */
public final class LockstepExtension
        implements TestInstancePreConstructCallback,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                InvocationInterceptor,
                ParameterResolver {
    private static final EmbeddedClusterKind KIND = new EmbeddedClusterKind();

    final ClusterLifecycle<EmbeddedCluster, Lockstep> lifecycle;

    /** JUnit calls this constructor for tests that are annotated with {@link Lockstep}. */
    public LockstepExtension() {
        this(null);
    }

    private LockstepExtension(@Nullable EmbeddedClusterBuilder builder) {
        lifecycle = new ClusterLifecycle<>(KIND, builder == null ? null : builder::start);
    }

    /** Returns an extension whose clusters have one node. */
    public static LockstepExtension ofOne() {
        return of(EmbeddedCluster.builder(1));
    }

    /** Returns an extension whose clusters have three nodes. */
    public static LockstepExtension ofThree() {
        return of(EmbeddedCluster.builder(3));
    }

    /** Returns an extension whose clusters have the builder's settings, such as timing, limits or a directory. */
    public static LockstepExtension of(EmbeddedClusterBuilder builder) {
        return new LockstepExtension(builder);
    }

    /**
     * Returns the cluster of the running test.
     *
     * @throws IllegalStateException if the extension is not registered, or no test is running
     */
    public EmbeddedCluster cluster() {
        return lifecycle.cluster();
    }

    /**
     * Returns the cluster that the methods of a test class share, or else that of an enclosing class. It is empty if
     * there is none. Other extensions can use it from before the first test instance is created until after the last
     * {@code afterAll} callback.
     */
    public static Optional<EmbeddedCluster> sharedBy(Class<?> tests) {
        return ClusterLifecycle.sharedBy(KIND, tests);
    }

    /** Lets a constructor have the cluster of the method that it runs for. JUnit asks for this from 5.12 on. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        lifecycle.preConstructTestInstance(context);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        lifecycle.beforeAll(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        lifecycle.beforeEach(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        lifecycle.afterEach(context);
    }

    /** Does nothing: the cluster stops after the callbacks of all extensions. */
    @Override
    public void afterAll(ExtensionContext context) {}

    @Override
    public void interceptBeforeAllMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        lifecycle.inTurn(call, context);
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        lifecycle.inTurn(call, context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return lifecycle.supportsParameter(parameter, context);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return lifecycle.resolveParameter(parameter, context);
    }
}
