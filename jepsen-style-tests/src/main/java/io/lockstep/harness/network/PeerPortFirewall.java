package io.lockstep.harness.network;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.RunResources;

/**
 * A firewall in front of a member's peer port, in a {@link NamespaceNetwork}. It stops new connections and open ones.
 * The member's own connections to its peers keep working, and so does its client port.
 */
public final class PeerPortFirewall {
    /** What happens to a packet for the port. */
    public enum Policy {
        DROP("drop"),
        REJECT("reject with tcp reset");

        private final String verdict;

        Policy(String verdict) {
            this.verdict = verdict;
        }
    }

    private final PeerPortRule rule;

    public PeerPortFirewall(RunResources run) {
        this.rule = new PeerPortRule(run, "firewall");
    }

    public void block(int node, Policy policy) {
        rule.install(node, "counter " + policy.verdict);
    }

    /** Opens the port again. Reports a problem if no packet was stopped. */
    public ProblemList open(int node) {
        long stopped = rule.packets(node);
        rule.remove(node);
        return ProblemList.unless(stopped > 0, "no packet was sent to the peer port of n" + node);
    }
}
