package io.lockstep.node.rpc.admin;

import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.base.admission.ResidentTable;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.limit.GrowthInFlight;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.state.auth.AuthMemory;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.CommandOrBuilder;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Keeps users, roles and permissions within what the smallest member can hold. Any thread may call. */
final class AuthSizeLimit {
    private final NodeServices node;
    private final GrowthInFlight inFlight = new GrowthInFlight();

    AuthSizeLimit(NodeServices node) {
        this.node = node;
    }

    /** @throws KvException.Rejected TOO_MANY_USERS, instead of starting the write */
    <R> CompletableFuture<R> admit(CommandOrBuilder command, Supplier<CompletableFuture<R>> write) {
        Permissions now;
        try (ReadView view = node.views().acquire()) {
            now = view.permissions();
        }
        long growth = AuthMemory.growth(command, now);
        return inFlight.during(growth, () -> {
            if (growth > 0) {
                requireSpace(now.heapBytes());
            }
            return write.get();
        });
    }

    private void requireSpace(long usedBytes) {
        MemberHeaps.Heap smallest = node.members().heaps().smallest(ResidentTable.USERS, usedBytes);
        long capacity = ResidentTable.USERS.capacity(smallest.bytes());
        long needed = usedBytes + inFlight.get();
        if (needed > capacity) {
            throw new KvException.Rejected(
                    KvError.TOO_MANY_USERS,
                    "they would take " + needed + " bytes, and " + smallest.describe() + " holds " + capacity
                            + "; delete unused ones, or " + smallest.advice());
        }
    }
}
