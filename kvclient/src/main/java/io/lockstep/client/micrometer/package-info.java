/** The client's metrics for Micrometer, which the application must provide. Any thread may use them. */
@NullMarked
package io.lockstep.client.micrometer;

import org.jspecify.annotations.NullMarked;
