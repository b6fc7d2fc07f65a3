package io.lockstep.node.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a cluster for the annotated test class or test method. Constructors and methods can declare parameters for the
 * {@link io.lockstep.node.embedded.EmbeddedCluster}, for its endpoints ({@code List<String>} or {@code String[]}), or
 * for an in-process {@code io.grpc.Channel} to the first node.
 *
 * <p>After each test method, all faults are undone: partitions heal, paused nodes resume and stopped nodes restart. The
 * keys are kept, unless each method has its own cluster.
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
}
