/**
 * Participants, which use the store alongside a test's client threads and through every fault: watches, holders of
 * leases and locks, and users of recipes. Each runs on its own threads and records what it sees. At the end, those
 * records are checked against the log of all changes.
 */
@NullMarked
package io.lockstep.jepsen.participant;

import org.jspecify.annotations.NullMarked;
