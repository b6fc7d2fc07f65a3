package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.lockstep.node.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The log of an application's tests, in which no logger but the root has a level. */
@Tag("full")
class LogFilterInstallerTest {
    private static final String JRAFT = "com.alipay.sofa.jraft";

    private final LoggerContext logback = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Logger root = logback.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Map<Logger, Level> levels = new HashMap<>();
    private final Queue<ILoggingEvent> lines = new ConcurrentLinkedQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
            line.prepareForDeferredProcessing();
            lines.add(line);
        }
    };

    @BeforeEach
    void record() {
        for (Logger logger : logback.getLoggerList()) {
            if (!logger.equals(root)) {
                levels.put(logger, logger.getLevel());
                logger.setLevel(null);
            }
        }
        appender.start();
        root.addAppender(appender);
    }

    @AfterEach
    void restore() {
        root.detachAppender(appender);
        levels.forEach(Logger::setLevel);
    }

    @Test
    void cluster_killedPartitionedAndClosedAfterTheLoggingWasReset_logsNothingRoutine() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
            logback.resetTurboFilterList(); // as Spring Boot does
            cluster.kill(cluster.awaitLeader());
            lines.clear();
            cluster.awaitLeader();
            cluster.recover();
            cluster.isolate(cluster.awaitLeader());
            cluster.awaitLeader();
            cluster.recover();
        }

        // On an overloaded machine a node may rightly warn, for example of a stall.
        assertThat(lines)
                .filteredOn(line -> line.getLoggerName().matches("(io\\.lockstep\\.node|com\\.alipay)\\..*"))
                .filteredOn(line -> line.getLevel().isGreaterOrEqual(Level.ERROR)
                        ? line.getMessage().matches("Fail to (connect|check replicator|add a replicator).*")
                        : line.getLoggerName().startsWith(JRAFT)
                                || line.getLevel().equals(Level.INFO))
                .isEmpty();
    }

    @Test
    void filter_realFaultsAndTheApplicationsLines_pass() {
        LogFilterInstaller.install();

        logback.getLogger("io.lockstep.node.raft.lifecycle.GroupLifecycle").error("n1 stops: the disk is full");
        logback.getLogger("io.lockstep.node.serve.upkeep.SpaceGuard").warn("little space");
        logback.getLogger(JRAFT + ".core.NodeImpl").error("Node {} initLogStorage failed.", "n1");
        logback.getLogger("shop.Shop").info("Fail to connect to the bank");
        logback.getLogger("io.lockstep.node.KvNode").info("serves clients");
        logback.getLogger(JRAFT + ".core.NodeImpl").warn("a late vote");
        logback.getLogger(JRAFT + ".core.NodeImpl").error("Fail to add a replicator, peer={}.", "n2");

        assertThat(loggedHere())
                .containsExactly(
                        "n1 stops: the disk is full",
                        "little space",
                        "Node n1 initLogStorage failed.",
                        "Fail to connect to the bank");
    }

    @Test
    void filter_applicationHasSetALevel_leavesThoseLoggersAlone() {
        LogFilterInstaller.install();
        logback.getLogger(JRAFT).setLevel(Level.WARN);

        logback.getLogger(JRAFT + ".core.NodeImpl").warn("a late vote");
        logback.getLogger("io.lockstep.node.KvNode").info("serves clients");

        assertThat(loggedHere()).containsExactly("a late vote");
    }

    @Test
    void founder_closedWhileItWritesItsFirstVote_reportsNoBrokenDisk(@TempDir Path directory) {
        LogFilterInstaller.install();
        StoredClusterPorts storedPorts = StoredClusterPorts.in(directory, 3);
        List<RestartableNode> members = IntStream.range(0, 3)
                .mapToObj(node -> founder(node, directory, storedPorts))
                .toList();
        AtomicBoolean voting = new AtomicBoolean();
        long deadlineNanos = System.nanoTime() + Duration.ofSeconds(30).toNanos();

        RestartableNode.all(members, member -> {
            member.start();
            Path vote = directory.resolve(StoredClusterPorts.name(member.number()) + "/raft/vote/raft_meta.tmp");
            while (!voting.get() && !Files.exists(vote) && member.node().term() == 0) {
                voting.compareAndSet(false, System.nanoTime() - deadlineNanos > 0);
                Thread.yield();
            }
            voting.set(true);
            member.crash();
        });

        assertThat(lines)
                .filteredOn(line -> line.getThreadName().startsWith("raft-bootstrap"))
                .noneMatch(line -> line.getFormattedMessage().matches("(?s).*(raft meta|failed to persist).*"));
    }

    private static RestartableNode founder(int node, Path directory, StoredClusterPorts storedPorts) {
        String name = StoredClusterPorts.name(node);
        return new RestartableNode(
                node,
                NodeConfig.embedded(directory.resolve(name))
                        .memberOf(name, storedPorts.peerUrls(), storedPorts.token())
                        .build());
    }

    private List<String> loggedHere() {
        return lines.stream()
                .filter(line ->
                        line.getThreadName().equals(Thread.currentThread().getName()))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }
}
