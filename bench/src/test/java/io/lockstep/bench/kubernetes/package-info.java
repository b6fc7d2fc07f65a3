/** Tests of the load like that of Kubernetes. */
@NullMarked
package io.lockstep.bench.kubernetes;

import org.jspecify.annotations.NullMarked;
