package io.lockstep.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("full")
class RequiredProgramTest {
    /** The first word of a command, or the first after the host that nsenter runs it on. */
    private static final Pattern STARTED = Pattern.compile(
            "(?:Shell\\.(?:must|attempt)\\(|new ProcessBuilder\\(|\\.inside\\(.*?\\),)\\s*\"(?:/\\S*/)?([\\w.-]+)\"");

    @TempDir
    Path folder;

    /** They are not on the PATH of a Debian user who is not root. */
    @Test
    void programs_ofTheSystem_areFound() throws IOException {
        assertThat(RequiredProgram.PATH.split(":")).contains("/usr/sbin", "/sbin");
        Path program = folder.resolve("nft");
        Files.createFile(program);
        assertThat(RequiredProgram.find("nft", "/nowhere::" + folder)).isEmpty();
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(RequiredProgram.find("nft", "/nowhere::" + folder)).contains(program);
    }

    @Test
    void missingPrograms_areToldInOneLineWithTheirPackages() {
        Predicate<RequiredProgram> isMissing = tool -> Set.of("nft", "gcc").contains(tool.program());

        assertThatThrownBy(() -> RequiredProgram.require(RequiredProgram.of(Set.of(ClusterFeature.CLOCKS)), isMissing))
                .hasMessage("nft, gcc are not installed; on Debian: apt install nftables gcc libc6-dev");
    }

    @ParameterizedTest
    @EnumSource(names = {"LINKS", "STANDBY"})
    void gearWithBadLinks_withoutPing_namesIt(ClusterFeature feature) {
        assertThatThrownBy(() -> RequiredProgram.require(
                        RequiredProgram.of(Set.of(feature)),
                        tool -> tool.program().equals("ping")))
                .hasMessage("ping is not installed; on Debian: apt install iputils-ping");
    }

    @Test
    void tools_followTheGear() {
        assertThat(programs(RequiredProgram.of(Set.of()))).contains("ip", "nft").doesNotContain("mkfs.ext4");
        assertThat(programs(RequiredProgram.of(Set.of(ClusterFeature.DISKS)))).contains("nft", "mkfs.ext4");
        assertThat(RequiredProgram.of(Set.of(ClusterFeature.RELAYS))).isEmpty();
    }

    @Test
    void programs_thatTestsStartByName_areAllInTheList() throws IOException {
        Set<String> started = new TreeSet<>();
        for (Path source : sourcesOfTests()) {
            STARTED.matcher(Files.readString(source)).results().forEach(found -> started.add(found.group(1)));
        }

        assertThat(started).contains("ip", "ping", "mkfifo");
        assertThat(started).as("add what is missing to programs.txt").isSubsetOf(programs(RequiredProgram.ALL));
    }

    private static List<Path> sourcesOfTests() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String folder : List.of(
                "proto/src/test",
                "kvnode/src/test",
                "kvclient/src/test",
                "cli/src/test",
                "bench/src/test",
                "jepsen-style-tests/src")) {
            try (Stream<Path> tree = Files.walk(Path.of("..", folder))) {
                tree.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }

    private static List<String> programs(List<RequiredProgram> tools) {
        return tools.stream().map(RequiredProgram::program).toList();
    }
}
