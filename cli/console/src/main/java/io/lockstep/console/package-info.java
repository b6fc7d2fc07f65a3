/** The commands "kv console" and "kv tour", which serve a page on the loopback interface. */
@NullMarked
package io.lockstep.console;

import org.jspecify.annotations.NullMarked;
