/**
 * Turns the settings into the addresses and certificates of both ports, and checks them before anything listens. It
 * also finds spare ports for tests. The thread that starts the node calls it.
 */
@NullMarked
package io.lockstep.node.boot.ports;

import org.jspecify.annotations.NullMarked;
