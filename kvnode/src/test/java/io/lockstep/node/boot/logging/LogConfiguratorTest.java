package io.lockstep.node.boot.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator.ExecutionStatus;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogConfiguratorTest {
    @TempDir
    Path directory;

    private static LoggerContext configured(Path file) {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        LogConfigurator.configure(context, file.toString());
        return context;
    }

    private static LoggerContext configured(Path file, String property, String value) {
        System.setProperty(property, value);
        try {
            return configured(file);
        } finally {
            System.clearProperty(property);
        }
    }

    @Test
    void file_events_standThereAndChattyLibrariesStayQuiet() throws Exception {
        Path file = directory.resolve("node.log");
        LoggerContext context = configured(file);
        context.getLogger("io.lockstep.node.KvNode").info("serves {}", "clients");
        context.getLogger("io.lockstep.node.KvNode").debug("detail");
        context.getLogger("com.alipay.sofa.jraft.core.NodeImpl").info("state");
        context.getLogger("io.grpc.internal.ManagedChannelImpl").warn("Failed to resolve name.");
        context.stop();
        assertThat(Files.readString(file))
                .endsWith(" INFO  - KvNode: serves clients\n")
                .hasLineCount(1);
    }

    @Test
    void textOfOthers_staysWithinItsLine_alsoInStackTraces() throws Exception {
        Path file = directory.resolve("node.log");
        String forged = "n1\u001b[31m\n2026-01-01T00:00:00.000Z ERROR - forged\u202e";
        LoggerContext context = configured(file, "lockstep.member", forged + "%d");
        Throwable inner = new IllegalStateException(forged);
        inner.addSuppressed(new IllegalStateException(forged));

        context.getLogger("io.lockstep.node.KvNode").info("member {}", forged, new IOException(forged, inner));
        context.stop();

        String harmless = "n1\\u001b[31m\\n2026-01-01T00:00:00.000Z ERROR - forged\\u202e";
        assertThat(Files.readAllLines(file))
                .anyMatch(line -> line.endsWith(" INFO  " + harmless + "%d KvNode: member " + harmless))
                .contains("java.io.IOException: " + harmless, "Caused by: java.lang.IllegalStateException: " + harmless)
                .anyMatch(line -> line.startsWith("\tat io.lockstep.node.boot.logging.LogConfiguratorTest"))
                .noneMatch(line -> line.startsWith("2026-01-01"));
        assertThat(Files.readString(file)).doesNotContain("\u001b", "\u202e");
    }

    @Test
    void json_eachEvent_isOneObjectOnOneLine() throws Exception {
        Path file = directory.resolve("node.log");
        LoggerContext context = configured(file, "lockstep.log.format", "json");
        String forged = "\",\"level\":\"x\"}\r\n{\u001b[31m\u009b\u2028\u202e\u00fc\t\\";
        context.getLogger("io.lockstep.node.KvNode").warn("key {}", forged, new IOException(forged));
        context.getLogger("io.lockstep.node.KvNode").info("serves");
        context.stop();

        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSize(2);
        JsonObject failure = JsonParser.parseString(lines.get(0)).getAsJsonObject();
        assertThat(failure.keySet()).containsExactly("level", "ts", "logger", "caller", "msg", "stacktrace");
        assertThat(failure.get("level").getAsString()).isEqualTo("warn");
        assertThat(failure.get("ts").getAsString()).matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z");
        assertThat(failure.get("logger").getAsString()).isEqualTo("KvNode");
        assertThat(failure.get("caller").getAsString()).matches("logging/LogConfiguratorTest.java:\\d+");
        assertThat(failure.get("msg").getAsString()).isEqualTo("key " + forged);
        assertThat(failure.get("stacktrace").getAsString())
                .startsWith("java.io.IOException: " + forged)
                .contains("\tat io.lockstep.node.boot.logging.LogConfiguratorTest");
        assertThat(lines.get(0))
                .doesNotContain("\u001b", "\u009b", "\u2028", "\u202e")
                .contains("\u00fc");
        assertThat(JsonParser.parseString(lines.get(1)).getAsJsonObject().keySet())
                .containsExactly("level", "ts", "logger", "caller", "msg");
    }

    @Test
    void level_changed_countsForLibrariesToo() throws Exception {
        Path file = directory.resolve("node.log");
        LoggerContext context = configured(file);
        for (String level : List.of("debug", "fatal", "info")) {
            LogConfigurator.setLevel(context, level);
            context.getLogger("io.lockstep.node.KvNode").debug("detail at {}", level);
            context.getLogger("io.lockstep.node.KvNode").info("event at {}", level);
            context.getLogger("io.grpc.Server").info("state at {}", level);
            context.getLogger("org.apache.hc.client5.http.wire").debug("a session token at {}", level);
            context.getLogger("io.grpc." + level).warn("trouble at {}", level);
        }
        context.stop();

        assertThat(Files.readAllLines(file).stream().map(line -> line.replaceFirst(".*: ", "")))
                .containsExactly(
                        "detail at debug", "event at debug", "trouble at debug", "event at info", "trouble at info");
    }

    @Test
    void memberThatIsDown_fillsNoLog() throws Exception {
        Path file = directory.resolve("node.log");
        LoggerContext context = configured(file);
        for (int i = 0; i < 100; i++) {
            context.getLogger("com.alipay.sofa.jraft.core.NodeImpl").warn("Fail to ask {} for its vote", "n" + i);
        }
        context.stop();
        assertThat(Files.readString(file)).hasLineCount(1).contains("Fail to ask n0 for its vote");
    }

    @Test
    void stoppedPeerAndElection_areLoggedOnlyForDebugging_unlikeALostQuorum() throws Exception {
        Path file = directory.resolve("node.log");
        LoggerContext context = configured(file);
        var jraft = context.getLogger("com.alipay.sofa.jraft.core.NodeImpl");

        jraft.error("Fail to add a replicator, peer={}.", "n1");
        jraft.warn("Node {} channel init failed, address={}.", "n2", "n1");
        jraft.warn("Node {} steps down when alive nodes don't satisfy quorum", "n2");
        LogConfigurator.setLevel(context, "debug");
        jraft.error("Fail to add a replicator, peer={}.", "n3");
        context.stop();

        assertThat(Files.readString(file)).hasLineCount(2).contains("quorum", "peer=n3");
    }

    @Test
    void ownConfiguration_onTheClassPath_goesFirst() {
        // The tests of this module bring one.
        assertThat(new LogConfigurator().configure(new LoggerContext())).isEqualTo(ExecutionStatus.INVOKE_NEXT_IF_ANY);
    }

    @Test
    void levelError_warningAboutASetting_isStillLogged() throws Exception {
        Path file = directory.resolve("node.log");
        LoggerContext context = configured(file, LogConfigurator.LEVEL_PROPERTY, "error");
        context.getLogger(LogConfigurator.SETTINGS_LOGGER).warn("a setting is ignored");
        context.getLogger("io.lockstep.node.KvNode").warn("a peer is slow");
        context.stop();

        assertThat(Files.readAllLines(file)).singleElement().asString().endsWith("a setting is ignored");
    }
}
