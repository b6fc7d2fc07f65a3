@NullMarked
package io.lockstep.node.serve.upkeep;

import org.jspecify.annotations.NullMarked;
