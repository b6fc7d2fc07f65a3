package io.lockstep.node.state.apply;

import io.lockstep.api.AuthEnableRequest;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import java.nio.file.Path;

/** A real state for tests of other packages, which change it between their reads. */
public final class ChangingState implements AutoCloseable {
    private static final long LEASE = 7;

    private final StateHarness node;

    public ChangingState(Path directory) {
        this.node = new StateHarness(directory, StateLimits.defaults());
    }

    /** The caller closes it. */
    public ReadView view() {
        return node.state.acquireView();
    }

    public void put(String key, String value) {
        put(key, value, 0);
    }

    public void put(String key, String value, long lease) {
        Command.Builder put = StateHarness.put(key, value);
        put.getPutBuilder().setLease(lease);
        node.run(put);
    }

    public void delete(String key) {
        node.run(StateHarness.delete(key));
    }

    /** Applies any command, which must be accepted. */
    public void run(Command.Builder command) {
        node.run(FeatureLevel.SUPPORTED, command).requireAccepted();
    }

    /** Turns auth on, with root as the only user. */
    public void enableAuth() {
        Command.Builder command = Command.newBuilder();
        command.getUserAddBuilder().setName("root").getOptionsBuilder().setNoPassword(true);
        run(command);
        command.getRoleAddBuilder().setName("root");
        run(command);
        command.getUserGrantRoleBuilder().setUser("root").setRole("root");
        run(command);
        run(command.setAuthEnable(AuthEnableRequest.getDefaultInstance()));
    }

    public long grant() {
        Command.Builder grant = Command.newBuilder();
        grant.getLeaseGrantBuilder().setID(LEASE).setTTL(60);
        node.run(grant);
        return LEASE;
    }

    /** Removes all history, also from the disk. */
    public void compact() {
        node.run(StateHarness.compact(node.state.revision()));
        node.runBackground();
    }

    public void cutOffOldViews() {
        node.nowNanos += node.limits.maintenance().viewAge().toNanos() + 1;
        node.state.tick();
    }

    @Override
    public void close() {
        node.close();
    }
}
