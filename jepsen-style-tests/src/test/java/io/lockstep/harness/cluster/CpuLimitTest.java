package io.lockstep.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.disk.NodeDisk;
import io.lockstep.harness.process.CpuLimitInjector;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.run.MachineRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The member is a busy loop. */
@Tag("full")
final class CpuLimitTest {
    private static final Duration SOME_PERIODS = Duration.ofMillis(500);

    @TempDir
    Path folder;

    private CpuLimitInjector limit;
    private MemberProcess member;

    @BeforeAll
    static void requireMachine() {
        MachineRequirements.require(MachineCapability.HOSTS, MachineCapability.CPU_LIMITS);
    }

    @BeforeEach
    void startThrottled() throws IOException {
        limit = CpuLimitInjector.install(folder, 1).get(0);
        member = new MemberProcess(
                new ServerKind.Address("n1", "unused", "unused"),
                new MemberProcess.Program(List.of(), List.of("sh", "-c", "while :; do :; done"), Map.of(), limit),
                folder.resolve("log"),
                new NodeDisk.Folder(folder));
        member.start();
        limit.limit(20);
        await(member::isStopped);
    }

    @AfterEach
    void kill() {
        member.retire();
    }

    @Test
    void member_underALimit_runsInTurnsUntilItIsRestored() {
        assertThat(limit.verify().messages()).isEmpty();
        await(() -> !member.isStopped());
        await(member::isStopped);
        assertThat(member.isPaused()).isFalse();

        assertThat(limit.restore().messages()).isEmpty();
        assertThat(Wait.until(SOME_PERIODS, 1, member::isStopped)).isFalse();
    }

    @Test
    void pause_underALimit_outlastsItsPeriodsAndItsEnd() {
        assertThat(member.pause()).isTrue();
        assertThat(limit.verify().messages()).isEmpty();
        assertThat(limit.restore().messages()).isEmpty();
        assertThat(Wait.until(SOME_PERIODS, 1, () -> !member.isPaused())).isFalse();

        assertThat(member.resume()).isTrue();
    }

    @Test
    void kill_ofAPausedMember_endsTheSupervisorAndKeepsOnlyTheLimit() throws IOException {
        assertThat(member.pause()).isTrue();
        assertThat(hasSupervisor()).isTrue();
        assertThat(member.kill()).isTrue();
        await(() -> !hasSupervisor());

        member.start();
        await(member::isStopped);
        await(() -> !member.isStopped());
    }

    @Test
    void command_startedUnderALimit_seesIt() throws IOException {
        member.kill();
        limit.limit(1_500);
        List<String> command = new ArrayList<>(limit.commandPrefix());
        command.addAll(List.of(
                "sh", "-c", "echo $JAVA_TOOL_OPTIONS; cd /sys/fs/cgroup; cat cpu.max || cat cpu/cpu.cfs_quota_us"));

        assertThat(Shell.run(command.toArray(String[]::new))).contains("ActiveProcessorCount=2", "150000");
    }

    private boolean hasSupervisor() {
        return ProcessHandle.allProcesses()
                .anyMatch(process -> process.info().commandLine().orElse("").contains(folder.toString()));
    }

    private static void await(BooleanSupplier condition) {
        assertThat(Wait.until(Duration.ofSeconds(30), 1, condition)).isTrue();
    }
}
