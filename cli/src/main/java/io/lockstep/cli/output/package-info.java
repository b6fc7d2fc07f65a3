/**
 * Formats responses. For the commands that etcdctl 3.5 has, the output is the same byte for byte, so that existing
 * scripts keep working. The classes make no calls to a server, and every command may use them on any thread.
 */
@NullMarked
package io.lockstep.cli.output;

import org.jspecify.annotations.NullMarked;
