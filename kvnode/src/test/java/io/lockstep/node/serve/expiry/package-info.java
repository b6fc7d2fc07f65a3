@NullMarked
package io.lockstep.node.serve.expiry;

import org.jspecify.annotations.NullMarked;
