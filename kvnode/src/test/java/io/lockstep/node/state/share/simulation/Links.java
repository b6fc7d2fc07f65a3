package io.lockstep.node.state.share.simulation;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.share.PullRules;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Carries pages between the sites, as their leaders do, and also in pieces, late and twice. */
final class Links {
    /** A page on its way, with what its sender knew when it read the rows. */
    private record Sent(Site to, Page page, Map<String, Knowledge> knowledge) {}

    private final World world;
    private final Oracle oracle;
    private final List<Sent> sent = new ArrayList<>();

    Links(World world, Oracle oracle) {
        this.world = world;
        this.oracle = oracle;
    }

    /**
     * Lets a site pull one page, and returns whether it has proposed it.
     *
     * @param reliable whether the page arrives whole and at once
     * @throws KvException.Rejected one of the sites refuses the other
     */
    boolean pull(Site site, Site from, boolean reliable) {
        Optional<Peer> peer = site.peer(from);
        if (peer.isEmpty() || peer.get().getCut()) {
            return false;
        }
        PullRequest request = PullRules.request(site.share(), peer.get());
        Page page = from.read(reader -> reader.page(request));
        if (page.getRowsCount() > 0 && !from.read(reader -> reader.hasChanges(request))) {
            throw new AssertionError("site " + from + " has rows for site " + site + ", and says that it has no news");
        }
        Sent next = new Sent(site, reliable || !world.oneIn(3) ? page : shortened(page), Map.copyOf(from.knowledge));
        if (!PullRules.changesAnything(site.share(), next.page())) {
            return false;
        }
        sent.add(next);
        if (reliable || !world.oneIn(6)) {
            deliver(next, "page");
        }
        return true;
    }

    /** Returns the page that a sender with a smaller bound would have made. */
    private Page shortened(Page page) {
        if (page.getRowsCount() < 2) {
            return page;
        }
        world.count("short pages");
        int rows = 1 + world.random.nextInt(page.getRowsCount() - 1);
        return page.toBuilder()
                .clearRows()
                .addAllRows(page.getRowsList().subList(0, rows))
                .clearSequences()
                .addAllSequences(page.getSequencesList().subList(0, rows))
                .setUpTo(page.getSequences(rows - 1))
                .setComplete(false)
                .build();
    }

    /** Proposes any earlier page, which may have been merged already. */
    void deliverOldPage() {
        if (!sent.isEmpty()) {
            int among = world.oneIn(2) ? Math.min(4, sent.size()) : sent.size();
            deliver(world.any(sent.subList(sent.size() - among, sent.size())), "old page");
        }
    }

    private void deliver(Sent delivered, String what) {
        Site site = delivered.to();
        Page page = delivered.page();
        Map<String, String> unadopted =
                site.share().getStage() == Share.Stage.ADOPTING ? oracle.unadopted(site) : Map.of();
        Optional<KvException.Rejected> rejected = site.run(Command.newBuilder().setMergePage(page));
        if (rejected.isEmpty()) {
            world.tell(site, what, describe(page));
            oracle.adopted(site, unadopted);
            oracle.merged(site, page.getRowsList(), delivered.knowledge());
        }
        oracle.check(site, false);
        if (rejected.isPresent() && rejected.get().error() != KvError.SHARE_PAGE_LATE) {
            throw rejected.get();
        }
        rejected.ifPresent(late -> world.count("refused as late"));
    }

    private static String describe(Page page) {
        List<String> keys = page.getRowsList().stream()
                .map(row -> row.getKey().toStringUtf8())
                .filter(key -> key.compareTo(Site.FIRST_KEY) >= 0)
                .toList();
        return "of " + page.getSite() + ", " + page.getAfter() + " to " + page.getUpTo() + " " + keys;
    }

    /** Takes one step of the work that is due, and returns whether there was any. */
    boolean tend(Site site) {
        Share before = site.share();
        if (!site.read(reader -> reader.isDue(before, site.wallMillis()))) {
            return false;
        }
        Map<String, String> unadopted = before.getStage() == Share.Stage.ADOPTING ? oracle.unadopted(site) : Map.of();
        world.tell(site, "tend", before.getStage());
        site.mustRun(Command.newBuilder().setTendShare(Site.PREFIX));
        oracle.adopted(site, unadopted);
        oracle.check(site, true);
        return true;
    }
}
