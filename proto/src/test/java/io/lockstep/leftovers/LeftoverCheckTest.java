package io.lockstep.leftovers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LeftoverCheckTest {
    private final LeftoverCheck check = new LeftoverCheck(Duration.ZERO);

    @Test
    void check_threadRuns_namesItOnce() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        new Thread(end::join, "forgotten").start();
        try {
            assertThatThrownBy(check::check).hasMessageContaining("the thread forgotten");
            check.check();
        } finally {
            end.complete(null);
        }
    }

    @Test
    @Tag("full")
    void check_processRuns_namesIt() throws Exception {
        Process process = new ProcessBuilder("sleep", "600").start();
        try {
            assertThatThrownBy(check::check).hasMessageContaining("the process " + process.pid());
        } finally {
            process.destroy();
        }
    }

    @Test
    @Tag("full")
    void check_processWithoutOurVariableRunsBelowAnother_namesIt() throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "sleep 600 & echo $!; wait");
        builder.environment().keySet().retainAll(Set.of("PATH"));
        Process shell = builder.start();
        try {
            String pid = shell.inputReader(UTF_8).readLine();
            assertThatThrownBy(check::check).hasMessageContaining("the process " + pid);
        } finally {
            shell.descendants().forEach(ProcessHandle::destroy);
        }
    }

    @Test
    void check_nodeClosesAMomentLater_failsAnyway() {
        LeftoverCheck patient = new LeftoverCheck();
        Thread checking = Thread.currentThread();
        String held = "lockstep.data-dir.held.late";
        System.setProperty(held, "");
        new Thread(() -> {
                    while (checking.getState() != Thread.State.TIMED_WAITING) {
                        Thread.onSpinWait();
                    }
                    System.clearProperty(held);
                })
                .start();

        assertThatThrownBy(patient::check).hasMessageContaining("a node that holds its data directory late");
    }
}
