@NullMarked
package io.lockstep.node.serve.watch;

import org.jspecify.annotations.NullMarked;
