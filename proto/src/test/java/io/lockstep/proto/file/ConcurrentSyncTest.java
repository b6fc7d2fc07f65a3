package io.lockstep.proto.file;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConcurrentSyncTest {
    @Test
    void syncAll_lastOfManyFails_throwsItsError(@TempDir Path folder) throws IOException {
        List<Path> paths = new ArrayList<>(Collections.nCopies(50, Files.createFile(folder.resolve("file"))));
        ConcurrentSync.syncAll(paths);
        paths.add(folder.resolve("missing"));

        assertThatThrownBy(() -> ConcurrentSync.syncAll(paths)).isInstanceOf(NoSuchFileException.class);
    }
}
