@NullMarked
package io.lockstep.node.base.tls;

import org.jspecify.annotations.NullMarked;
