/**
 * The client as a bean of Spring Boot 3.5 and 4. {@link io.lockstep.spring.LockstepProperties} holds its settings, and
 * {@link io.lockstep.spring.KvClientCustomizer} sets the options that have no property.
 */
@NullMarked
package io.lockstep.spring;

import org.jspecify.annotations.NullMarked;
