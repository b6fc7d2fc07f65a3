package io.lockstep.node.junit;

import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.embedded.EmbeddedClusterBuilder;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ModifierSupport;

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
    private static final String OWN = "own";
    private static final String TURN = "turn";

    /** The shared cluster of each test class. Written by the class's JUnit thread, read by other extensions. */
    private static final Map<Class<?>, EmbeddedCluster> SHARED = new ConcurrentHashMap<>();

    /** Null if the annotation configures the cluster. */
    private final @Nullable EmbeddedClusterBuilder builder;

    /** The running classes and methods, newest first. Written by JUnit's threads, read by the tests' threads. */
    private final Deque<Use> uses = new ConcurrentLinkedDeque<>();

    private record Use(Thread thread, EmbeddedCluster cluster) {}

    /**
     * A cluster in JUnit's store.
     *
     * @param depth how deeply its class or method is nested
     * @param turn held by the JUnit thread whose test uses a shared cluster, and awaited by JUnit's other threads
     */
    private record Running(EmbeddedCluster cluster, int depth, ReentrantLock turn) {}

    /** JUnit calls this constructor for tests that are annotated with {@link Lockstep}. */
    public LockstepExtension() {
        this(null);
    }

    private LockstepExtension(@Nullable EmbeddedClusterBuilder builder) {
        this.builder = builder;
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
        return uses.stream()
                .filter(use -> use.thread().equals(Thread.currentThread()))
                .findFirst()
                .or(() -> uses.stream().findFirst())
                .orElseThrow(() -> new IllegalStateException(
                        "no test runs with this cluster: the field of the extension needs @RegisterExtension"))
                .cluster();
    }

    /**
     * Returns the cluster that the methods of a test class share, or else that of an enclosing class. It is empty if
     * there is none. Other extensions can use it from before the first test instance is created until after the last
     * {@code afterAll} callback.
     */
    public static Optional<EmbeddedCluster> sharedBy(Class<?> tests) {
        EmbeddedCluster cluster = SHARED.get(tests);
        Class<?> around = tests.getEnclosingClass();
        boolean inherits = ModifierSupport.isNotStatic(tests) && !AnnotationSupport.isAnnotated(tests, Lockstep.class);
        return cluster == null && around != null && inherits ? sharedBy(around) : Optional.ofNullable(cluster);
    }

    /** Lets a constructor have the cluster of the method that it runs for. JUnit asks for this from 5.12 on. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    /** Prepares for a constructor, which runs before {@link #beforeEach}, or even before {@link #beforeAll}. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        if (context.getTestMethod().isPresent()) {
            takeTurn(context);
        } else if (context.getTestInstanceLifecycle().equals(Optional.of(Lifecycle.PER_CLASS))) {
            beforeAll(context);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        sharedKey(context).ifPresent(key -> {
            EmbeddedCluster cluster = startOnce(context, key).cluster();
            Class<?> tests = context.getRequiredTestClass();
            SHARED.merge(tests, cluster, (other, own) -> builder == null ? own : other);
            CleanupAction.after(context, () -> SHARED.remove(tests, cluster));
            use(cluster, context);
        });
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        takeTurn(context);
        if (needsOwn(context)) {
            use(startOnce(context, OWN).cluster(), context);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        stored(context, TURN).ifPresent(shared -> shared.cluster().recover());
    }

    /** Does nothing: the cluster stops after the callbacks of all extensions. */
    @Override
    public void afterAll(ExtensionContext context) {}

    @Override
    public void interceptBeforeAllMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        inTurn(call, context);
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        inTurn(call, context);
    }

    /** A nested class may start or end while a test of another class has the cluster. */
    private void inTurn(Invocation<Void> call, ExtensionContext context) throws Throwable {
        Optional<ReentrantLock> turn = shared(context).map(Running::turn);
        turn.ifPresent(ReentrantLock::lock);
        try {
            call.proceed();
        } finally {
            turn.ifPresent(ReentrantLock::unlock);
        }
    }

    /** A method with a cluster of its own waits too, since it can reach that of its class through a field. */
    private void takeTurn(ExtensionContext method) {
        if (stored(method, TURN).isEmpty()) {
            shared(method).ifPresent(shared -> {
                shared.turn().lock();
                CleanupAction.after(method, shared.turn()::unlock);
                store(method).put(TURN, shared);
                use(shared.cluster(), method);
            });
        }
    }

    private void use(EmbeddedCluster cluster, ExtensionContext context) {
        Use use = new Use(Thread.currentThread(), cluster);
        uses.addFirst(use);
        CleanupAction.after(context, () -> uses.remove(use));
    }

    private Running startOnce(ExtensionContext context, Object key) {
        return stored(context, key).orElseGet(() -> {
            Running running = new Running(launch(context), depthOf(context), new ReentrantLock(true));
            CleanupAction.after(context, running.cluster()::close);
            store(context).put(key, running);
            return running;
        });
    }

    private EmbeddedCluster launch(ExtensionContext context) {
        Optional<Lockstep> annotation =
                onMethod(context).or(() -> NearestAnnotation.to(context).map(NearestAnnotation::annotation));
        try {
            return builder != null
                    ? builder.start()
                    : EmbeddedCluster.start(annotation.map(Lockstep::nodes).orElse(3));
        } catch (RuntimeException e) {
            throw new ExtensionConfigurationException(
                    "no cluster for " + context.getDisplayName() + ": " + e.getMessage(), e);
        }
    }

    private boolean needsOwn(ExtensionContext context) {
        return onMethod(context).isPresent() || shared(context).isEmpty();
    }

    private static Optional<Lockstep> onMethod(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getTestMethod(), Lockstep.class);
    }

    /** Returns the key of the class's cluster in JUnit's store. It is empty if each method gets its own. */
    private Optional<Object> sharedKey(ExtensionContext context) {
        return builder != null
                ? Optional.of(builder)
                : NearestAnnotation.to(context)
                        .filter(nearest -> !nearest.annotation().perMethod())
                        .map(NearestAnnotation::annotated);
    }

    private Optional<Running> shared(ExtensionContext context) {
        return sharedKey(context).flatMap(key -> stored(context, key));
    }

    private Optional<Running> stored(ExtensionContext context, Object key) {
        return Optional.ofNullable(store(context).get(key, Running.class));
    }

    /** All annotations share one store; each registered extension has its own. */
    private Store store(ExtensionContext context) {
        return context.getStore(Namespace.create(builder == null ? Lockstep.class : this));
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return InjectableParameter.of(parameter.getParameter()).isPresent()
                && ParameterResolverLookup.of(parameter.getDeclaringExecutable(), context).stream()
                        .noneMatch(other -> other instanceof LockstepExtension rival
                                ? rival.nearness(context) > nearness(context)
                                : other.supportsParameter(parameter, context));
    }

    /** Ranks the clusters of one test: the innermost wins, and at the same depth an annotation wins over a field. */
    private int nearness(ExtensionContext context) {
        int depth = needsOwn(context)
                ? depthOf(context)
                : shared(context).orElseThrow().depth();
        return 2 * depth + (builder == null ? 1 : 0);
    }

    private static int depthOf(ExtensionContext context) {
        return context.getParent().map(parent -> depthOf(parent) + 1).orElse(0);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (parameter.getDeclaringExecutable() instanceof Constructor
                && context.getTestMethod().isPresent()) {
            beforeEach(context);
        }
        Running running = (needsOwn(context) ? stored(context, OWN) : shared(context))
                .orElseThrow(() -> new ExtensionConfigurationException(
                        parameter.getDeclaringExecutable().getName()
                                + " runs outside the test method, which has a cluster of its own: move the parameter "
                                + parameter.getParameter().getType().getSimpleName() + " to a @BeforeEach method"));
        Parameter declared = parameter.getParameter();
        return InjectableParameter.of(declared).orElseThrow().from(running.cluster(), declared, context);
    }
}
