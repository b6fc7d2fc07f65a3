/**
 * Connects the application of a {@code @SpringBootTest} to the cluster of {@code @Lockstep}. Called by Spring's test
 * framework.
 */
@NullMarked
package io.lockstep.spring.testing;

import org.jspecify.annotations.NullMarked;
