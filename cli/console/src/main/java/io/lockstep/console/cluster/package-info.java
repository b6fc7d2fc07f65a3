/**
 * Finds the members and sites, polls each member's status, and keeps the history. Each {@code StatusPoller} has its
 * own thread and client, so a member that hangs delays no other. {@code SiteDiscovery} and {@code ProblemDetector} are
 * pure functions of the responses. Any thread may call {@code ClusterMonitor}.
 */
@NullMarked
package io.lockstep.console.cluster;

import org.jspecify.annotations.NullMarked;
