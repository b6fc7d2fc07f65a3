package io.lockstep.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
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
        assertThat(RunResources.isAbandoned(temp.resolve("440"))).isFalse();
    }

    @Test
    void isAbandoned_noOwnerNamed_isTrueOnlyForAnOldFolder() throws IOException {
        assertThat(RunResources.isAbandoned(temp)).isFalse();

        Files.setLastModifiedTime(temp, FileTime.fromMillis(0));

        assertThat(RunResources.isAbandoned(temp)).isTrue();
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
