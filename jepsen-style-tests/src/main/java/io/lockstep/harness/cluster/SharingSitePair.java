package io.lockstep.harness.cluster;

import io.grpc.StatusRuntimeException;
import io.lockstep.harness.process.Wait;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two sites that share each {@link SharedPrefix}. Methods that wait return an empty string, or the problem. */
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
    String begin(Duration timeout) {
        String missing = second.cluster().health().awaitReady(timeout);
        if (missing.isEmpty()) {
            missing = await(timeout, () -> {
                for (SharedPrefix prefix : SharedPrefix.values()) {
                    sites().forEach(site -> site.join(prefix, peerOf(site), Join.Keys.OWN));
                }
                return "";
            });
        }
        return missing.isEmpty() ? awaitService(timeout) : missing;
    }

    /** Turns on the links of a site, which are off after a restore. Returns an empty string, or the problem. */
    public static String heal(SharingSite site, Duration timeout) {
        return await(timeout, () -> {
            List.of(SharedPrefix.values()).forEach(site::heal);
            return "";
        });
    }

    /** Waits until the second site accepts writes, and the sites have exchanged their changes without any help. */
    String awaitService(Duration timeout) {
        String missing = second.cluster().health().awaitWrites(timeout);
        return missing.isEmpty() ? awaitExchange(timeout, (site, prefix) -> {}) : "site b " + missing;
    }

    /** Waits until each site has merged all changes that the other one had when the wait began. */
    public String awaitExchange(Duration timeout, Repair repair) {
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
            String trouble = troubleIn(now);
            if (!trouble.isEmpty()) {
                goal.clear(); // a repair may start a new history, with other sequence numbers
                return trouble;
            }
            if (goal.isEmpty()) {
                goal.addAll(now);
            }
            return Stream.of(lag(now.get(0), goal.get(1)), lag(now.get(1), goal.get(0)))
                    .filter(problem -> !problem.isEmpty())
                    .collect(Collectors.joining("; "));
        });
    }

    private static String troubleIn(List<List<ShareStatus>> sites) {
        for (ShareStatus status : sites.stream().flatMap(List::stream).toList()) {
            PeerLink link = status.getLinks(0);
            if (status.getShare().getStage() != Share.Stage.READY) {
                return nameOf(status) + " is still " + status.getShare().getStage();
            }
            if (link.getStopped() || !link.getConnected()) {
                return nameOf(status) + " has no link: " + link.getProblem();
            }
        }
        return "";
    }

    private static String lag(List<ShareStatus> site, List<ShareStatus> peer) {
        for (int prefix = 0; prefix < site.size(); prefix++) {
            var known = site.get(prefix).getShare().getPeers(0);
            Share wanted = peer.get(prefix).getShare();
            if (known.getOrigin() != wanted.getOrigin() || known.getCaughtUp() < wanted.getSequence()) {
                return nameOf(site.get(prefix)) + " stays behind its peer";
            }
        }
        return "";
    }

    private static String nameOf(ShareStatus status) {
        return status.getShare().getPrefix().toStringUtf8() + " at site "
                + status.getShare().getSite();
    }

    private static String await(Duration timeout, Supplier<String> attempt) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            String problem;
            try {
                problem = attempt.get();
            } catch (StatusRuntimeException e) {
                problem = "a site does not answer: " + e.getMessage();
            }
            if (problem.isEmpty() || System.nanoTime() - deadline > 0) {
                return problem;
            }
            Wait.millis(POLL_MILLIS);
        }
    }
}
