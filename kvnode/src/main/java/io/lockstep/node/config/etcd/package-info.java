/**
 * The settings of etcd and of Bitnami's image that Lockstep does not have, and whether each is renamed, ignored or
 * refused. Only {@code config} uses this package, on the thread that starts the node.
 */
@NullMarked
package io.lockstep.node.config.etcd;

import org.jspecify.annotations.NullMarked;
