package io.lockstep.node.state.share.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.state.share.PullRules;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Page;
import java.util.List;

/**
 * Ends a run with a disk that is set back. The links must stop exactly if a peer has read a lost change, however much
 * the site writes afterwards. The oracle stays out of it, since the site uses its numbers twice.
 */
record DiskRollback(World world) {
    private static final String LOST = "as if its disks were rolled back";

    void run() {
        world.sites.forEach(each -> each.skewMillis = 0);
        world.nowMillis += World.MAX_SKEW_MILLIS;
        Site site = world.any(world.sharing());
        Site peer = world.any(world.others(site));
        writeAndRestart(site);
        if (world.oneIn(2)) {
            pull(peer, site);
        }
        MemoryStore disk = site.store.backup();
        long kept = site.share().getSequence();
        writeAndRestart(site);
        if (!world.oneIn(4)) {
            pull(peer, site);
        }
        world.tell(site, "set back", kept);
        site.store = disk;
        site.restart();
        writeAndRestart(site);
        writeAndRestart(site);

        if (peer.peer(site).orElseThrow().getPosition() > kept) {
            world.count("noticed set-backs");
            assertThatThrownBy(() -> pull(peer, site)).hasMessageContaining(LOST);
            pull(site, peer);
            world.others(site)
                    .forEach(
                            other -> assertThatThrownBy(() -> pull(other, site)).hasMessageContaining(LOST));
        } else {
            world.count("harmless set-backs");
            pull(site, peer);
            pull(peer, site);
            assertThat(peer.store.keys("k/", Site.END)).isEqualTo(site.store.keys("k/", Site.END));
        }
    }

    private void writeAndRestart(Site site) {
        for (int steps = world.random.nextInt(6); steps > 0; steps--) {
            if (world.oneIn(4)) {
                site.restart();
            } else {
                site.mustRun(Writes.command(List.of(Writes.put(world.any(world.keys), "v" + world.nextNumber()))));
            }
        }
    }

    private static void pull(Site site, Site from) {
        Page page = from.read(reader ->
                reader.page(PullRules.request(site.share(), site.peer(from).orElseThrow())));
        site.mustRun(Command.newBuilder().setMergePage(page));
    }
}
