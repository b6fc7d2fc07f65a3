package io.lockstep.cli;

import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real etcd with its etcdctl. */
public final class RealEtcd implements AutoCloseable {
    private final Path programs;
    private final Process process;
    private final int port;

    /** What a program printed, and its exit code. */
    public record Result(int exitCode, String out, String err) {}

    private RealEtcd(Path programs, Process process, int port) {
        this.programs = programs;
        this.process = process;
        this.port = port;
    }

    public static RealEtcd start(Path directory) throws IOException {
        return start(directory, EtcdBinary.Series.V3_7);
    }

    /** Starts etcd 3.5, whose etcdctl is the model for the output of {@code kv}. */
    static RealEtcd startOld(Path directory) throws IOException {
        return start(directory, EtcdBinary.Series.V3_5);
    }

    private static RealEtcd start(Path directory, EtcdBinary.Series series) throws IOException {
        Path etcd = EtcdBinary.orSkip(series);
        int port = TestPortAllocator.take();
        String client = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + TestPortAllocator.take();
        Process process = new ProcessBuilder(
                        etcd.toString(),
                        "--data-dir=" + directory.resolve("etcd"),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("etcd.log").toFile())
                .start();
        return new RealEtcd(etcd.resolveSibling("etcdctl"), process, port);
    }

    public String endpoint() {
        return "127.0.0.1:" + port;
    }

    public Result etcdctl(String input, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(programs.toString(), "--endpoints", endpoint()));
        command.addAll(List.of(arguments));
        Process ctl = new ProcessBuilder(command).start();
        ctl.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
        ctl.getOutputStream().close();
        String out = new String(ctl.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        String err = new String(ctl.getErrorStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        ctl.waitFor(30, TimeUnit.SECONDS);
        return new Result(ctl.exitValue(), out, err);
    }

    /** Starts a long-running etcdctl command. */
    Process etcdctlInto(Path out, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(programs.toString(), "--endpoints", endpoint()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
