/**
 * The services for operators: members, users and roles, sites, maintenance, backups and gRPC's health check. Runs on
 * the client port's event loops and on the read pool. Called by the transports.
 */
@NullMarked
package io.lockstep.node.rpc.admin;

import org.jspecify.annotations.NullMarked;
