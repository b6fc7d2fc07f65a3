package io.lockstep.node.boot.process;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.boot.wiring.SimulatedPeerFaults;
import io.lockstep.node.config.Founding;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.fault.LinkFaultFiles;
import io.lockstep.proto.fault.LinkFaultFiles.Receipt;
import io.lockstep.proto.fault.LinkFaults;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the faults of {@code kv cut} and {@code kv heal} to a node of {@code kv up}. It polls their file, because
 * Java's watch service takes seconds on macOS. The starting thread uses it first, and then a thread of its own.
 */
final class FaultFilePoller {
    private static final Logger LOG = LoggerFactory.getLogger(FaultFilePoller.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final LinkFaultFiles files;
    private final int self;
    private final SimulatedPeerFaults peerFaults;
    private final Map<String, Long> memberIds = new HashMap<>();
    private LinkFaults faults;
    private @Nullable Receipt written;
    private String lastProblem = "";

    private FaultFilePoller(NodeConfig config, int self, SimulatedPeerFaults peerFaults) {
        this.files = new LinkFaultFiles(
                config.dataDirectory().resolve("../..").normalize(),
                config.initialCluster().size());
        this.self = self;
        this.peerFaults = peerFaults;
        this.faults = LinkFaults.none(files.size());
        Founding founders = Founding.of(config.initialCluster(), config.clusterToken());
        config.initialCluster()
                .keySet()
                .forEach(name -> memberIds.put(name, founders.member(name).memberId()));
        read();
        apply();
    }

    /** Puts the faults into effect for a node that is about to start. Returns empty unless {@code kv up} starts it. */
    static Optional<FaultFilePoller> beforeStart(NodeConfig config, SimulatedPeerFaults peerFaults) {
        return Optional.ofNullable(Integer.getInteger(LinkFaultFiles.NODE_PROPERTY))
                .map(self -> new FaultFilePoller(config, self, peerFaults));
    }

    /** Polls the file until the process ends. */
    void follow(Node node) {
        DaemonThreads.newThread(() -> run(node), "lockstep-faults").start();
    }

    private void run(Node node) {
        while (!Thread.currentThread().isInterrupted()) {
            read();
            confirm(node);
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void read() {
        try {
            LinkFaults wanted = files.read();
            if (!wanted.equals(faults)) {
                LOG.info(
                        "simulated faults: cut off from {}, slow links to {}",
                        names(wanted.cutFrom(self)),
                        names(wanted.slowTo(self)));
            }
            faults = wanted;
        } catch (IOException e) {
            warnOnce(e);
        }
    }

    private void confirm(Node node) {
        try {
            List<MemberRecord> members = membersOf(node);
            Receipt receipt = new Receipt(faults, node.leaderId() != 0, hasOtherVoters(members));
            if (receipt.equals(written)) {
                return;
            }
            // A member that was recovered or replaced has another id than its settings give.
            members.forEach(member -> memberIds.replace(member.getName(), member.getMemberId()));
            apply();
            files.writeReceipt(self, receipt);
            written = receipt;
        } catch (IOException | RuntimeException e) {
            warnOnce(e);
        }
    }

    /**
     * Returns no members while the node closes. A warning would displace the reason for the stop from the log's last
     * line.
     */
    private static List<MemberRecord> membersOf(Node node) {
        try {
            return node.members();
        } catch (RuntimeException closed) {
            return List.of();
        }
    }

    private boolean hasOtherVoters(List<MemberRecord> members) {
        return !members.isEmpty()
                && !members.stream()
                        .filter(member -> !member.getLearner() && member.getStage() != MemberRecord.Stage.LEAVING)
                        // A replaced member counts only once it votes: a cut relies on its vote.
                        .map(member -> member.getStage() == MemberRecord.Stage.JOINING ? "" : member.getName())
                        .collect(Collectors.toSet())
                        .equals(memberIds.keySet());
    }

    private void apply() {
        peerFaults.from(faults.cutFrom(self).stream().map(this::memberId).collect(Collectors.toSet()));
        peerFaults.delay(faults.slowTo(self).stream()
                .collect(Collectors.toMap(this::memberId, other -> faults.delay(self, other))));
    }

    private long memberId(int node) {
        return memberIds.getOrDefault(LinkFaultFiles.name(node), 0L);
    }

    private static List<String> names(List<Integer> nodes) {
        return nodes.stream().map(LinkFaultFiles::name).toList();
    }

    private void warnOnce(Exception failure) {
        String problem = ExceptionMessages.of(failure);
        if (!problem.equals(lastProblem)) {
            LOG.warn("can't follow \"kv cut\" and \"kv heal\": {}", problem);
        }
        lastProblem = problem;
    }
}
