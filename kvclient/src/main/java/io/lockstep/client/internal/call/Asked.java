package io.lockstep.client.internal.call;

import java.io.Serializable;
import java.time.Duration;

/**
 * The method and the timeout of a call that has failed, for the message of its exception. The name is part of that
 * exception's serialized form.
 */
public record Asked(String method, Duration deadline) implements Serializable {}
