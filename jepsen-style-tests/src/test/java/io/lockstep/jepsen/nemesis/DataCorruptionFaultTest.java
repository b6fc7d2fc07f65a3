package io.lockstep.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.disk.LoopDeviceDisk;
import io.lockstep.harness.process.RunResources;
import io.lockstep.jepsen.run.MachineRequirements;
import io.lockstep.proto.file.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class DataCorruptionFaultTest {
    @Test
    void filesIn_whileTheNodeDeletesThem_listsThemAll(@TempDir Path data) throws IOException {
        Path state = Files.createDirectory(data.resolve("state"));
        List<File> tables = List.of(
                Files.createFile(state.resolve("1.sst")).toFile(),
                Files.createFile(state.resolve("2.sst")).toFile());
        List<File> seen = new ArrayList<>();

        DataCorruptionFault.filesIn(data.toFile()).forEach(file -> {
            seen.add(file);
            if (file.isFile()) {
                tables.forEach(table -> assertThat(table.delete()).isTrue());
            }
        });

        assertThat(seen).containsExactlyInAnyOrderElementsOf(tables);
    }

    @Test
    void damageAndItsRepair_surviveAPowerCut() throws IOException {
        MachineRequirements.require(MachineCapability.DISKS);
        RunResources run = RunResources.claim();
        try {
            LoopDeviceDisk disk = new LoopDeviceDisk(run.path(), "n1");
            disk.create();
            Path table = Files.createDirectory(disk.dataFolder()).resolve("1.sst");
            byte[] rows = "row".repeat(3000).getBytes(StandardCharsets.UTF_8);
            DurableFiles.write(table, rows);

            FileCorruption corruption = FileCorruption.inflict(table, FileCorruption.Way.CUT, 0.5);
            cutPower(disk);
            assertThat(table).hasSize(rows.length / 2);

            corruption.repair();
            cutPower(disk);
            assertThat(table).hasBinaryContent(rows);
        } finally {
            run.remove();
        }
    }

    private static void cutPower(LoopDeviceDisk disk) throws IOException {
        disk.beforeCut();
        disk.cutPower();
        assertThat(disk.restorePower().messages()).isEmpty();
    }
}
