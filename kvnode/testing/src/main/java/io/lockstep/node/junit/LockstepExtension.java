package io.lockstep.node.junit;

import io.grpc.Channel;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.embedded.EmbeddedClusterBuilder;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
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
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Starts a cluster for tests that are annotated with {@link Lockstep}, or that register this extension in a field:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final LockstepExtension LOCKSTEP = LockstepExtension.ofThree();
 * }</pre>
 *
 * <p>With a static field, all methods of the class share one cluster. With an instance field, each method gets its own.
 * Methods that share a cluster must not run in parallel, because all faults are undone after each method.
 */
public final class LockstepExtension
        implements TestInstancePreConstructCallback,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(LockstepExtension.class);
    private static final String CLUSTER = "cluster";

    /** The shared cluster of each test class. Written by the class's JUnit thread, read by other extensions. */
    private static final Map<Class<?>, EmbeddedCluster> SHARED = new ConcurrentHashMap<>();

    /** Null if the annotation configures the cluster. */
    private final @Nullable EmbeddedClusterBuilder builder;

    /** The cluster of the running test. Written by JUnit's callbacks, read by the test's threads. */
    private volatile @Nullable EmbeddedCluster current;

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
        EmbeddedCluster running = current;
        if (running == null) {
            throw new IllegalStateException(
                    "no test runs with this cluster: the field of the extension needs @RegisterExtension");
        }
        return running;
    }

    /**
     * Returns the cluster that the methods of a test class share, or else that of an enclosing class. It is empty if
     * there is none. Other extensions can use it from before the first test instance is created until after the last
     * {@code afterAll} callback.
     */
    public static Optional<EmbeddedCluster> sharedBy(Class<?> tests) {
        EmbeddedCluster cluster = null;
        for (Class<?> each = tests; each != null && cluster == null; each = each.getEnclosingClass()) {
            cluster = SHARED.get(each);
        }
        return Optional.ofNullable(cluster);
    }

    /** Starts the cluster early for a per-class test instance, whose constructor runs before {@link #beforeAll}. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        if (context.getTestInstanceLifecycle().equals(Optional.of(Lifecycle.PER_CLASS))) {
            beforeAll(context);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Optional<Lockstep> annotation =
                AnnotationSupport.findAnnotation(context.getRequiredTestClass(), Lockstep.class);
        boolean shared = builder != null || annotation.map(w -> !w.perMethod()).orElse(false);
        if (shared && inherited(context) == null) {
            start(context, annotation);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Optional<Lockstep> own =
                context.getTestMethod().flatMap(method -> AnnotationSupport.findAnnotation(method, Lockstep.class));
        if (own.isPresent()) {
            start(context, own);
        } else if (inherited(context) == null) {
            start(context, AnnotationSupport.findAnnotation(context.getRequiredTestClass(), Lockstep.class));
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (!leaveOwn(context)) {
            find(context).recover();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leaveOwn(context);
    }

    /**
     * A cluster in JUnit's store. JUnit closes it after the last callback of its class or method, so other extensions
     * can still use the cluster in their callbacks.
     */
    @SuppressWarnings(
            "deprecation") // JUnit before 5.13 needs CloseableResource; later ones warn without AutoCloseable.
    private record Running(EmbeddedCluster cluster, Optional<Class<?>> sharing)
            implements Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            sharing.ifPresent(SHARED::remove);
            cluster.close();
        }
    }

    private void start(ExtensionContext context, Optional<Lockstep> annotation) {
        EmbeddedCluster cluster = launch(context, annotation);
        Optional<Class<?>> sharing =
                context.getTestMethod().isPresent() ? Optional.empty() : Optional.of(context.getRequiredTestClass());
        sharing.ifPresent(tests -> SHARED.put(tests, cluster));
        store(context).put(key(), new Running(cluster, sharing));
        current = cluster;
    }

    private EmbeddedCluster launch(ExtensionContext context, Optional<Lockstep> annotation) {
        try {
            return builder != null
                    ? builder.start()
                    : EmbeddedCluster.start(annotation.map(Lockstep::nodes).orElse(3));
        } catch (RuntimeException e) {
            throw new ExtensionConfigurationException(
                    "no cluster for " + context.getDisplayName() + ": " + e.getMessage(), e);
        }
    }

    /** Switches back to the enclosing cluster if this class or method has its own, and returns whether it has. */
    private boolean leaveOwn(ExtensionContext context) {
        if (ownOf(context) == null) {
            return false;
        }
        current = context.getParent().map(this::inherited).orElse(null);
        return true;
    }

    private @Nullable EmbeddedCluster ownOf(ExtensionContext context) {
        EmbeddedCluster visible = inherited(context);
        return visible != null
                        && visible != context.getParent().map(this::inherited).orElse(null)
                ? visible
                : null;
    }

    private @Nullable EmbeddedCluster inherited(ExtensionContext context) {
        Running running = store(context).get(key(), Running.class);
        return running == null ? null : running.cluster();
    }

    private EmbeddedCluster find(ExtensionContext context) {
        EmbeddedCluster cluster = inherited(context);
        if (cluster == null) {
            throw new IllegalStateException("no cluster runs for " + context.getDisplayName());
        }
        return cluster;
    }

    private static Store store(ExtensionContext context) {
        return context.getStore(NAMESPACE);
    }

    /** Returns the key in JUnit's store. All annotations share one key; each registered extension has its own. */
    private Object key() {
        return builder == null ? CLUSTER : this;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == EmbeddedCluster.class
                || type == Channel.class
                || type == String[].class
                || isListOfStrings(parameter.getParameter());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        EmbeddedCluster cluster = find(context);
        Class<?> type = parameter.getParameter().getType();
        if (type == EmbeddedCluster.class) {
            return cluster;
        }
        if (type == Channel.class) {
            return cluster.channel(0);
        }
        return type == String[].class ? cluster.endpoints().toArray(String[]::new) : cluster.endpoints();
    }

    private static boolean isListOfStrings(Parameter parameter) {
        return parameter.getParameterizedType() instanceof ParameterizedType type
                && type.getRawType() == List.class
                && type.getActualTypeArguments()[0] == String.class;
    }
}
