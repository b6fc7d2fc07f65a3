/** The buttons that break and heal members and sites. Any thread may call, and is blocked until the fault is in effect. */
@NullMarked
package io.lockstep.console.fault;

import org.jspecify.annotations.NullMarked;
