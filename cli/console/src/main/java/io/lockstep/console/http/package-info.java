/**
 * Serves the page's files and its calls on the loopback interface, and keeps other users and other web pages out. Each
 * call runs on a thread of a bounded pool, and may block.
 */
@NullMarked
package io.lockstep.console.http;

import org.jspecify.annotations.NullMarked;
