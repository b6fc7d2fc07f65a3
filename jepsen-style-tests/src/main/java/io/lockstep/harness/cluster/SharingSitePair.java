package io.lockstep.harness.cluster;

import io.grpc.StatusRuntimeException;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Two sites that share each {@link SharedPrefix}. Methods that wait report a problem on timeout. */
public record SharingSitePair(SharingSite first, SharingSite second) {
    private static final int POLL_MILLIS = 200;

    /** An operator's response to a link that has stopped. */
    public interface Repair {
        void at(SharingSite site, SharedPrefix prefix);
    }

    public static SharingSitePair of(Cluster first) {
        return new SharingSitePair(
                new SharingSite(SharingSite.FIRST, first),
                new SharingSite(SharingSite.SECOND, first.standby().cluster()));
    }

    public List<SharingSite> sites() {
        return List.of(first, second);
    }

    public SharingSite peerOf(SharingSite site) {
        return site.equals(first) ? second : first;
    }

    /** Shares the prefixes, and waits until the sites are connected. */
    ProblemList begin(Duration timeout) {
        ProblemList missing = second.cluster().health().awaitReady(timeout);
        if (missing.isEmpty()) {
            missing = await(timeout, () -> {
                for (SharedPrefix prefix : SharedPrefix.values()) {
                    sites().forEach(site -> site.join(prefix, peerOf(site), Join.Keys.OWN));
                }
                return ProblemList.NONE;
            });
        }
        return missing.isEmpty() ? awaitService(timeout) : missing;
    }

    /** Turns on the links of a site, which are off after a restore. Reports a problem on timeout. */
    public static ProblemList heal(SharingSite site, Duration timeout) {
        return await(timeout, () -> {
            List.of(SharedPrefix.values()).forEach(site::heal);
            return ProblemList.NONE;
        });
    }

    /** Waits until the second site accepts writes, and the sites have exchanged their changes without any help. */
    ProblemList awaitService(Duration timeout) {
        ProblemList missing = second.cluster().health().awaitWrites(timeout);
        return missing.isEmpty() ? awaitExchange(timeout, (site, prefix) -> {}) : missing.prefixed("site b ");
    }

    /** Waits until each site has merged all changes that the other one had when the wait began. */
    public ProblemList awaitExchange(Duration timeout, Repair repair) {
        List<List<ShareStatus>> goal = new ArrayList<>();
        return await(timeout, () -> {
            List<List<ShareStatus>> now =
                    sites().stream().map(SharingSite::status).toList();
            for (SharedPrefix prefix : SharedPrefix.values()) {
                for (int site = 0; site < now.size(); site++) {
                    ShareStatus status = now.get(site).get(prefix.ordinal());
                    if (status.getLinks(0).getStopped()) {
                        repair.at(sites().get(site), prefix);
                    }
                }
            }
            ProblemList trouble = troubleIn(now);
            if (!trouble.isEmpty()) {
                goal.clear(); // a repair may start a new history, with other sequence numbers
                return trouble;
            }
            if (goal.isEmpty()) {
                goal.addAll(now);
            }
            ProblemList behind = lag(now.get(0), goal.get(1)).and(lag(now.get(1), goal.get(0)));
            return ProblemList.unless(behind.isEmpty(), behind.describe()); // one problem, even if both sites lag
        });
    }

    private static ProblemList troubleIn(List<List<ShareStatus>> sites) {
        for (ShareStatus status : sites.stream().flatMap(List::stream).toList()) {
            PeerLink link = status.getLinks(0);
            if (status.getShare().getStage() != Share.Stage.READY) {
                return ProblemList.of(
                        nameOf(status) + " is still " + status.getShare().getStage());
            }
            if (link.getStopped() || !link.getConnected()) {
                return ProblemList.of(nameOf(status) + " has no link: " + link.getProblem());
            }
        }
        return ProblemList.NONE;
    }

    private static ProblemList lag(List<ShareStatus> site, List<ShareStatus> peer) {
        for (int prefix = 0; prefix < site.size(); prefix++) {
            var known = site.get(prefix).getShare().getPeers(0);
            Share wanted = peer.get(prefix).getShare();
            if (known.getOrigin() != wanted.getOrigin() || known.getCaughtUp() < wanted.getSequence()) {
                return ProblemList.of(nameOf(site.get(prefix)) + " stays behind its peer");
            }
        }
        return ProblemList.NONE;
    }

    private static String nameOf(ShareStatus status) {
        return status.getShare().getPrefix().toStringUtf8() + " at site "
                + status.getShare().getSite();
    }

    private static ProblemList await(Duration timeout, Supplier<ProblemList> attempt) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            ProblemList problems;
            try {
                problems = attempt.get();
            } catch (StatusRuntimeException e) {
                problems = ProblemList.of("a site does not answer: " + e.getMessage());
            }
            if (problems.isEmpty() || System.nanoTime() - deadline > 0) {
                return problems;
            }
            Wait.millis(POLL_MILLIS);
        }
    }
}
