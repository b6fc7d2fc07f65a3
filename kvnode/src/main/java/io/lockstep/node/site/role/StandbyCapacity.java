package io.lockstep.node.site.role;

import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.base.admission.ResidentTable;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Keeps a source from filling the heaps of a smaller standby with leases or users. The source's limits follow only its
 * own members, so the standby checks before it proposes. Any thread may call.
 *
 * @param leases the number of leases at this site
 */
public record StandbyCapacity(IntSupplier leases, Supplier<MemberHeaps> heaps) {
    /** The most leases that a switch may bring. A source of the same size can be slightly above its limit. */
    long maxLeasesOfSwitch() {
        return ResidentTable.LEASES.capacity(heaps.get()
                        .smallest(ResidentTable.LEASES, leases.getAsInt())
                        .bytes())
                * 9
                / 8;
    }

    KvException refuseSwitch() {
        return RemoteSiteDescriptions.refusal(
                "the source has more than the " + maxLeasesOfSwitch() + " leases that this site can take over: "
                        + "give its members as much memory as the source's, or run \"kv site switch --abort\"");
    }

    /**
     * Returns why this site can't store more leases; empty if it can. It holds more than twice as many as it would
     * grant, since the old leases stay until a copy is complete.
     */
    public Optional<String> objectionToLeases(int added) {
        long total = (long) leases.getAsInt() + added;
        MemberHeaps.Heap heap = heaps.get().smallest(ResidentTable.LEASES, total);
        long most = ResidentTable.LEASES.capacity(heap.bytes()) * 5 / 2;
        return total <= most
                ? Optional.empty()
                : Optional.of("the source has more leases than the " + most + " that " + heap.describe() + " holds: "
                        + heap.advice());
    }

    /** Returns why this site can't replace its users; empty if it can. The sizes are those on the heap. */
    Optional<String> objectionToUsers(long ownBytes, long sourceBytes) {
        MemberHeaps.Heap heap = heaps.get().smallest(ResidentTable.USERS, ownBytes);
        return sourceBytes <= ownBytes || !ResidentTable.USERS.hasOutgrown(heap.bytes(), sourceBytes)
                ? Optional.empty()
                : Optional.of("they take " + (sourceBytes >> 20) + " MiB, which is more than " + heap.describe()
                        + " holds: " + heap.advice());
    }
}
