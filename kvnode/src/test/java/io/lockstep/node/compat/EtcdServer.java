package io.lockstep.node.compat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A real etcd, found by the environment variable ETCD_BIN or on the PATH: the oracle. */
final class EtcdServer {
    private static final Pattern VERSION = Pattern.compile("etcd Version: (\\S+)");

    private EtcdServer() {}

    /** The etcd binary to compare with, or empty where there is none. */
    static Optional<Path> binary() {
        String configured = System.getenv("ETCD_BIN");
        if (configured != null && !configured.isBlank()) {
            Path binary = Path.of(configured);
            if (!Files.isExecutable(binary)) {
                throw new IllegalStateException("ETCD_BIN=" + configured + " is not an executable file");
            }
            return Optional.of(binary);
        }
        return onPath("etcd");
    }

    /** An executable of this name on the PATH. */
    static Optional<Path> onPath(String name) {
        for (String folder : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
            Path candidate = Path.of(folder, name);
            if (Files.isExecutable(candidate)) {
                return Optional.of(candidate);
            }
        }
        return Optional.empty();
    }

    /** Starts a single etcd. It does not fsync: the oracle only has to answer, not to survive. */
    static Server start(Path binary) {
        String label = "etcd " + version(binary);
        return ServerLocation.startIn(location -> {
            List<String> command = new ArrayList<>(List.of(binary.toString()));
            command.addAll(location.flags());
            command.addAll(List.of("--unsafe-no-fsync", "--log-level", "error"));
            return ServerProcess.launch(label, location, command);
        });
    }

    static String version(Path binary) {
        try {
            Process process = new ProcessBuilder(binary.toString(), "--version")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Matcher matcher = VERSION.matcher(output);
            if (!matcher.find()) {
                throw new IllegalStateException(binary + " --version names no etcd version: " + output);
            }
            return matcher.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
