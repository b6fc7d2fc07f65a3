/**
 * The network between members, sites and clients, built so that it can be cut or slowed: network namespaces, which need
 * root, or TCP relays, which do not. A cluster builds it, and the thread that injects faults changes it.
 */
@NullMarked
package io.lockstep.harness.network;

import org.jspecify.annotations.NullMarked;
