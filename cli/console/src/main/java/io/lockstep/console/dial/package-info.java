/**
 * Reads and writes at one member with a chosen consistency, and reports what each call cost and what it proved. A
 * refusal is an ordinary answer here. Any thread may call, and is blocked.
 */
@NullMarked
package io.lockstep.console.dial;

import org.jspecify.annotations.NullMarked;
