package io.lockstep.node.worst;

import static io.lockstep.node.worst.Commands.ALL;
import static io.lockstep.node.worst.Commands.BOUNDS;
import static io.lockstep.node.worst.Commands.command;
import static io.lockstep.node.worst.Commands.encoded;
import static io.lockstep.node.worst.Commands.merged;
import static io.lockstep.node.worst.Sizes.LEASES;
import static io.lockstep.node.worst.Sizes.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Command.CommandCase;
import io.lockstep.proto.log.RenewLeases;

/** The most leases, and the fullest ones. */
final class LeaseInputs {
    private LeaseInputs() {}

    /** Grants the leases with the ids 1 to {@code count}. */
    static void grant(SmallestMember member, int count, long ttlSeconds) {
        member.prepare(
                count,
                i -> Command.newBuilder()
                        .setLeaseGrant(
                                LeaseGrantRequest.newBuilder().setID(i + 1L).setTTL(ttlSeconds)));
    }

    static void grantAndRenew(SmallestMember member) throws Throwable {
        grant(member, LEASES - 1, 60);
        member.accepts("the last of " + LEASES, command("lease_grant { ID: %d TTL: 60 }", LEASES));
        member.accepts(
                "5000 of them",
                encoded(
                        CommandCase.RENEW_LEASES,
                        merged(5_000, i -> RenewLeases.newBuilder().addLeases(i + 1L))));
        JobInputs.snapshot(member);
    }

    static void endFullLeases(SmallestMember member, Shape shape) throws Throwable {
        int count = Math.min(scaled(100_000), shape.countInBound(9, 540));
        grant(member, 2, 60);
        member.fill(shape, 2 * count, i -> 1 + i % 2);
        member.accepts(count + " keys", command("lease_revoke { ID: 1 }"));
        member.accepts(count + " keys", command("expire_lease { lease: 2 grant: 2 term: %d }", SmallestMember.TERM));
        assertThat(member.keys()).isZero();
    }

    static void deleteLeasedKeys(SmallestMember member, Shape shape) throws Throwable {
        int count = shape.countInBound(5, 410);
        int leases = Math.min(scaled(100_000), shape.beyondHeap() / 2);
        grant(member, Math.max(count, leases), 60);
        member.fill(shape, count, i -> i + 1);
        member.accepts(count + " keys with a lease each", command("delete_range { %s }", ALL));
        member.fill(shape, 2 * leases, i -> 1 + i % leases);
        member.accepts(
                "with deletion bounds, " + leases + " leases of two keys",
                command("delete_range { %s } %s", ALL, BOUNDS));
        assertThat(member.keys()).isZero();
    }
}
