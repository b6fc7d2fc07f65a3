/**
 * The version of this software, and the etcd version that it reports. Any thread may read them.
 */
@NullMarked
package io.lockstep.node.base.version;

import org.jspecify.annotations.NullMarked;
