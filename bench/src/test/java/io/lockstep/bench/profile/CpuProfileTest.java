package io.lockstep.bench.profile;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import one.convert.Arguments;
import one.convert.FlameGraph;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class CpuProfileTest {
    @Test
    void purpose_isTheFirstSign_elseWhoseCodeIsCalledLast() {
        assertThat(CpuCategory.of("[C2 CompilerThre];CompileBroker::compiler_thread_loop"))
                .isEqualTo(CpuCategory.COMPILATION);
        assertThat(CpuCategory.of("[rocksdb:low];rocksdb::DBImpl::Write;fdatasync;schedule_[k]"))
                .isEqualTo(CpuCategory.WRITING);
        assertThat(CpuCategory.of("[client];rocksdb::DBImpl::Get;ext4_file_read_iter_[k];filemap_read_[k]"))
                .isEqualTo(CpuCategory.READING);
        // To synchronise a file the kernel looks through its pages first.
        assertThat(CpuCategory.of("[log];__GI_fdatasync_[k];ext4_sync_file_[k];filemap_fdatawrite_wbc_[k]"))
                .isEqualTo(CpuCategory.WRITING);
        assertThat(CpuCategory.of("[peer];io/netty/Loop.run_[j];do_epoll_wait_[k]"))
                .isEqualTo(CpuCategory.WAKING);
        assertThat(CpuCategory.of("[a];com/lmax/B.run;io/lockstep/C.apply;io/grpc/D.send;java/util/E.f"))
                .isEqualTo(CpuCategory.RPC);
        assertThat(CpuCategory.of("[a];io/grpc/D.halfClosed;io/lockstep/C.call"))
                .isEqualTo(CpuCategory.LOCKSTEP);
        assertThat(CpuCategory.of("[a];java/lang/Thread.run")).isEqualTo(CpuCategory.OTHER);
    }

    @Test
    void add_threadsOfOnePoolAndProcessesOfOneRole_becomeOne(@TempDir Path folder) throws IOException {
        CpuProfile profile = new CpuProfile();
        profile.add(
                "followers",
                List.of(
                        "[client-4-1 tid=77];java/lang/Thread.run_[j];io/grpc/A.run_[j] 2",
                        "[client-4-2 tid=78];/tmp/librocksdbjni123.so (deleted) 3"),
                1_000);
        profile.add(
                "followers",
                List.of("[client-4-1 tid=99];/tmp/librocksdbjni45.so (deleted) 5", "[VM Thread tid=98] 10"),
                1_000);

        assertThat(profile.seconds()).isEqualTo(0.020);
        assertThat(profile.byCategory())
                .isEqualTo(Map.of(CpuCategory.RPC, 0.002, CpuCategory.ROCKSDB, 0.008, CpuCategory.COLLECTION, 0.010));
        Path page = folder.resolve("page.html");
        profile.writeFlameGraph("what it shows", page);
        Path stacks = folder.resolve("page.stacks");
        FlameGraph.convert(page.toString(), stacks.toString(), new Arguments("--output", "collapsed"));
        assertThat(Files.readString(page)).contains("what it shows");
        assertThat(Files.readAllLines(stacks))
                .containsExactlyInAnyOrder(
                        "followers;[client];A.run_[j] 2000",
                        "followers;[client];librocksdbjni 8000",
                        "followers;[VM Thread] 10000");
    }
}
