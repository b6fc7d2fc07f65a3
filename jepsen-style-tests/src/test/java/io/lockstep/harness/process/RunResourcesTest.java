package io.lockstep.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.jepsen.run.MachineRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class RunResourcesTest {
    /** No process 1 was started at that tick. */
    private static final String DEAD_OWNER = "1 -1";

    @TempDir
    Path temp;

    @Test
    void isAbandoned_ownerRemovedTheFolderAfterItWasListed_isFalse() throws IOException {
        assertThat(RunResources.isAbandoned(temp.resolve("440"), Set.of())).isFalse();
    }

    @Test
    void isAbandoned_withADeadOwner_isTrueOnlyInTheSamePidNamespace() throws IOException {
        RunResources run = RunResources.claim();
        Files.copy(run.path().resolve("pid-namespace"), temp.resolve("pid-namespace"));
        run.remove();
        assertThat(RunResources.isAbandoned(temp, Set.of())).isFalse();

        Files.writeString(temp.resolve("owner"), RunResources.self());
        assertThat(RunResources.isAbandoned(temp, Set.of())).isFalse();

        Files.writeString(temp.resolve("owner"), DEAD_OWNER);
        assertThat(RunResources.isAbandoned(temp, Set.of())).isTrue();

        Files.writeString(temp.resolve("pid-namespace"), "that of another container");
        assertThat(RunResources.isAbandoned(temp, Set.of(DEAD_OWNER))).isFalse();
    }

    @Test
    void sweep_inAContainerThatSharesTheTemporaryFolder_keepsALivingRun() throws Exception {
        MachineRequirements.require(MachineCapability.HOSTS);
        List<String> command = new ArrayList<>(List.of("unshare", "--pid", "--fork", "--mount-proc"));
        command.addAll(ChildJvmCommand.command(
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                "-cp",
                System.getProperty("java.class.path"),
                OrphanedRunCleaner.class.getName()));
        RunResources run = RunResources.claim();
        try {
            run.createSwitch();

            assertThat(Shell.process(command).start().waitFor()).isZero();

            assertThat(run.path().resolve("owner")).exists();
            assertThat(switchOf(run)).exists();
        } finally {
            run.remove();
        }
        assertThat(switchOf(run)).doesNotExist();
    }

    @Test
    void remove_afterARunWithAnotherTemporaryFolderTookTheNumber_keepsThatNetwork() throws IOException {
        MachineRequirements.require(MachineCapability.HOSTS);
        RunResources run = RunResources.claim();
        Shell.run("ip", "netns", "add", run.namespace("sw"));
        try {
            assertThatThrownBy(run::createSwitch).isInstanceOf(IllegalStateException.class);

            run.remove();

            assertThat(switchOf(run)).exists();
        } finally {
            Shell.attempt("ip", "netns", "del", run.namespace("sw"));
        }
    }

    private static Path switchOf(RunResources run) {
        return Path.of("/run/netns", run.namespace("sw"));
    }

    @Test
    void claim_nextToRunsWithAnotherTemporaryFolder_avoidsTheirNumbers() throws IOException {
        for (int number = 0; number < 500; number++) {
            Files.createFile(temp.resolve("lj-" + number + "-sw"));
        }

        RunResources run = RunResources.claim(temp);
        run.remove();

        assertThat(temp.resolve(run.namespace("sw"))).doesNotExist();
    }

    @Test
    void claim_severalAtOnceAfterARunDied_allSucceedAndKeepTheirFolders() throws Exception {
        Path left = RunResources.claim().path();
        for (int file = 0; file < 2_000; file++) {
            Files.createFile(left.resolve("file" + file));
        }
        Files.writeString(left.resolve("owner"), DEAD_OWNER);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            Callable<RunResources> claim = RunResources::claim;
            for (Future<RunResources> run : threads.invokeAll(Collections.nCopies(4, claim))) {
                assertThat(run.get().path().resolve("owner")).exists();
                run.get().remove();
            }
        } finally {
            threads.shutdown();
        }
        assertThat(left.resolve("file0")).doesNotExist();
    }
}
