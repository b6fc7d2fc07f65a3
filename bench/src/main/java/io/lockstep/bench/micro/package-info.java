/**
 * JMH benchmarks of the hot paths, run by {@code kv bench micro}. Two more benchmarks are in the server's packages,
 * because they measure package-private classes.
 */
@NullMarked
package io.lockstep.bench.micro;

import org.jspecify.annotations.NullMarked;
