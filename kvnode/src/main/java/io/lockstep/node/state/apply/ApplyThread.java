package io.lockstep.node.state.apply;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a class or method that only the apply thread may call. The apply thread is the one thread that changes the
 * replicated state. {@link ApplyThreadGuard} checks this rule at run time.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface ApplyThread {}
