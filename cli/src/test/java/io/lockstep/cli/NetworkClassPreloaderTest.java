package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class NetworkClassPreloaderTest {
    /** A command ignores a class that a newer library has renamed, so only this test notices. */
    @Test
    void names_withTodaysLibraries_allExist() {
        assertThat(NetworkClassPreloader.NAMES).allSatisfy(name -> Class.forName(name));
    }
}
