@NullMarked
package io.lockstep.node.datadir.backup;

import org.jspecify.annotations.NullMarked;
