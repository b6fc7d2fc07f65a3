/** Compares the API with the definitions that etcd and jetcd ship. */
@NullMarked
package io.lockstep.proto;

import org.jspecify.annotations.NullMarked;
