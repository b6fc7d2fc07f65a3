/**
 * The forms of a response that is no ordinary message, and the memory of responses that clients have not read yet. The package
 * owns no thread. Reads build responses here, and {@code rpc.call} sends them.
 */
@NullMarked
package io.lockstep.node.rpc.response;

import org.jspecify.annotations.NullMarked;
