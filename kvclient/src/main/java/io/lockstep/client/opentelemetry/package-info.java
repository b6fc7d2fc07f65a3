/** The client's traces for OpenTelemetry, which the application must provide. Any thread may use them. */
@NullMarked
package io.lockstep.client.opentelemetry;

import org.jspecify.annotations.NullMarked;
