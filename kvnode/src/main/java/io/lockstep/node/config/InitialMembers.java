package io.lockstep.node.config;

import java.util.Map;

/**
 * The members with which a node starts for the first time.
 *
 * @param own this node's peer address, spelled as in {@code members}
 */
record InitialMembers(Map<String, HostPort> members, HostPort own) {}
