package io.lockstep.isolated;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts an isolated cluster for the annotated test class or test method. The nearest annotation counts: that of the method, of
 * its class, or of a class around it. Constructors and methods can declare parameters of these types, unless another
 * extension or the source of a parameterized test supplies them:
 *
 * <ul>
 *   <li>{@link IsolatedCluster};
 *   <li>{@code KvClient}, a new client of all nodes, which is closed after its test method or class;
 *   <li>{@code List<KvClient>}, such a client for each node, which calls only that node;
 *   <li>{@code List<String>} or {@code String[]}, the endpoints.
 * </ul>
 *
 * <p>After each test method, all faults are undone: partitions heal, paused nodes resume and stopped nodes restart. The
 * keys are kept, unless each method has its own cluster. Methods that share a cluster take turns.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(LockstepExtension.class)
public @interface Lockstep {
    /** The number of nodes: 1, 3 or 5. */
    int nodes() default 3;

    /** Whether each method of the annotated class gets a new, empty cluster. Ignored on a method. */
    boolean perMethod() default false;

    /** Whether the client ports {@linkplain IsolatedClusterBuilder#tls use TLS}. */
    boolean tls() default false;

    /** The {@linkplain IsolatedClusterBuilder#flags flags} of each node, such as {@code --max-txn-ops=1000}. */
    String[] flags() default {};
}
