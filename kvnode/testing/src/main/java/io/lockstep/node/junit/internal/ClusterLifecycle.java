package io.lockstep.node.junit.internal;

import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Parameter;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.InvocationInterceptor.Invocation;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ModifierSupport;

/**
 * Decides when the cluster of a test starts and stops, which tests share it, and which parameters get it. A JUnit
 * extension passes its callbacks on to this class.
 *
 * @param <C> the type of the cluster
 * @param <A> the annotation that asks for one
 */
public final class ClusterLifecycle<C, A extends Annotation> {
    private static final String OWN = "own";
    private static final String TURN = "turn";
    private static final Pattern EXTENSIONS = Pattern.compile("io\\.lockstep\\..*\\.LockstepExtension");

    /** The shared cluster of each test class. Written by the class's JUnit thread, read by other extensions. */
    private static final Map<Owner, Object> SHARED = new ConcurrentHashMap<>();

    private final ClusterKind<C, A> kind;

    /** Null if the annotation configures the cluster. */
    private final @Nullable Supplier<C> builder;

    /** The running classes and methods, newest first. Written by JUnit's threads, read by the tests' threads. */
    private final Deque<Use<C>> uses = new ConcurrentLinkedDeque<>();

    private record Use<C>(Thread thread, C cluster) {}

    private record Owner(Class<?> tests, Class<?> clusterType) {}

    /**
     * A cluster in JUnit's store.
     *
     * @param depth how deeply its class or method is nested
     * @param turn held by the JUnit thread whose test uses a shared cluster, and awaited by JUnit's other threads
     */
    private record Running(Object cluster, int depth, ReentrantLock turn) {}

    /** @param builder starts a cluster; null if the annotation configures it */
    public ClusterLifecycle(ClusterKind<C, A> kind, @Nullable Supplier<C> builder) {
        this.kind = kind;
        this.builder = builder;
    }

    /** Returns the cluster of the running test. */
    public C cluster() {
        return uses.stream()
                .filter(use -> use.thread().equals(Thread.currentThread()))
                .findFirst()
                .or(() -> uses.stream().findFirst())
                .orElseThrow(() -> new IllegalStateException(
                        "no test runs with this cluster: the field of the extension needs @RegisterExtension"))
                .cluster();
    }

    /** Returns the cluster that the methods of a test class share, or else that of an enclosing class. */
    public static <C> Optional<C> sharedBy(ClusterKind<C, ?> kind, Class<?> tests) {
        Object cluster = SHARED.get(new Owner(tests, kind.type()));
        Class<?> around = tests.getEnclosingClass();
        boolean inherits =
                ModifierSupport.isNotStatic(tests) && !AnnotationSupport.isAnnotated(tests, kind.annotation());
        return cluster == null && around != null && inherits
                ? sharedBy(kind, around)
                : Optional.ofNullable(cluster).map(kind.type()::cast);
    }

    /** Prepares for a constructor, which runs before {@link #beforeEach}, or even before {@link #beforeAll}. */
    public void preConstructTestInstance(ExtensionContext context) {
        if (context.getTestMethod().isPresent()) {
            takeTurn(context);
        } else if (context.getTestInstanceLifecycle().equals(Optional.of(Lifecycle.PER_CLASS))) {
            beforeAll(context);
        }
    }

    public void beforeAll(ExtensionContext context) {
        sharedKey(context).ifPresent(key -> {
            C cluster = clusterOf(startOnce(context, key));
            Owner owner = new Owner(context.getRequiredTestClass(), kind.type());
            SHARED.merge(owner, cluster, (other, own) -> builder == null ? own : other);
            CleanupAction.after(context, () -> SHARED.remove(owner, cluster));
            use(cluster, context);
        });
    }

    public void beforeEach(ExtensionContext context) {
        takeTurn(context);
        if (needsOwn(context)) {
            use(clusterOf(startOnce(context, OWN)), context);
        }
    }

    public void afterEach(ExtensionContext context) {
        stored(context, TURN).ifPresent(shared -> kind.recover(clusterOf(shared)));
    }

    /** A nested class may start or end while a test of another class has the cluster. */
    public void inTurn(Invocation<Void> call, ExtensionContext context) throws Throwable {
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
                use(clusterOf(shared), method);
            });
        }
    }

    private void use(C cluster, ExtensionContext context) {
        Use<C> use = new Use<>(Thread.currentThread(), cluster);
        uses.addFirst(use);
        CleanupAction.after(context, () -> uses.remove(use));
    }

    private Running startOnce(ExtensionContext context, Object key) {
        return stored(context, key).orElseGet(() -> {
            Running running = new Running(launch(context), depthOf(context), new ReentrantLock(true));
            CleanupAction.after(context, () -> kind.close(clusterOf(running)));
            store(context).put(key, running);
            return running;
        });
    }

    private C clusterOf(Running running) {
        return kind.type().cast(running.cluster());
    }

    private C launch(ExtensionContext context) {
        Optional<A> annotation = onMethod(context).or(() -> onClass(context).map(NearestAnnotation::annotation));
        try {
            return builder != null ? builder.get() : annotation.map(kind::start).orElseGet(kind::startDefault);
        } catch (RuntimeException e) {
            throw new ExtensionConfigurationException(
                    "no cluster for " + context.getDisplayName() + ": " + e.getMessage(), e);
        }
    }

    private boolean needsOwn(ExtensionContext context) {
        return onMethod(context).isPresent() || shared(context).isEmpty();
    }

    private Optional<A> onMethod(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getTestMethod(), kind.annotation());
    }

    private Optional<NearestAnnotation<A>> onClass(ExtensionContext context) {
        return NearestAnnotation.to(context, kind.annotation());
    }

    /** Returns the key of the class's cluster in JUnit's store. It is empty if each method gets its own. */
    private Optional<Object> sharedKey(ExtensionContext context) {
        return builder != null
                ? Optional.of(builder)
                : onClass(context)
                        .filter(nearest -> !kind.isPerMethod(nearest.annotation()))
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
        return context.getStore(Namespace.create(builder == null ? kind.annotation() : this));
    }

    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return InjectableParameter.of(parameter.getParameter(), kind).isPresent()
                && ParameterResolverLookup.of(parameter.getDeclaringExecutable(), context).stream()
                        .noneMatch(other -> yieldsTo(other, parameter, context));
    }

    /** The extension of another kind of cluster is not asked, because it would ask this one in return. */
    private boolean yieldsTo(ParameterResolver other, ParameterContext parameter, ExtensionContext context) {
        return kind.lifecycleOf(other)
                .map(rival -> rival.nearness(context) > nearness(context))
                .orElseGet(() -> !EXTENSIONS.matcher(other.getClass().getName()).matches()
                        && other.supportsParameter(parameter, context));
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
        return InjectableParameter.of(declared, kind).orElseThrow().from(kind, clusterOf(running), declared, context);
    }
}
