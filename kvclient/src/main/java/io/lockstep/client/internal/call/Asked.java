package io.lockstep.client.internal.call;

import java.io.Serializable;
import java.time.Duration;

/** The call that failed, and how long it was allowed to take. */
public record Asked(String method, Duration deadline) implements Serializable {}
