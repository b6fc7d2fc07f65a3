package io.lockstep.dist;

import io.lockstep.cli.Kv;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.StatusLine;
import io.lockstep.cli.command.TerminalDetector;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The training run for the class cache of {@code get KEY} and {@code put KEY VALUE}, against a real node. */
public final class GetPutAotTraining {
    private GetPutAotTraining() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        train(console -> {});
    }

    /** @param otherCommands runs afterwards, with a console whose folder names the server */
    static void train(Consumer<Console> otherCommands) throws IOException, InterruptedException {
        Process server = startServer();
        Path folder = Files.createTempDirectory("kv-rehearsal");
        Path cluster = Files.createDirectory(folder.resolve(LocalClusterFile.FOLDER));
        try (PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true)) {
            int port = readPort(server);
            new LocalClusterFile("rehearsal", List.of(port)).write(cluster);
            Console console =
                    new Console(new ByteArrayInputStream(new byte[0]), nowhere, nowhere, Map.of(), folder, false);
            StatusLine line = new StatusLine(nowhere);
            Map<String, String> variables = Map.of("LOCKSTEP_ENDPOINTS", "127.0.0.1:" + port);
            TerminalDetector.prepare();
            getAndPut(new Console(console.in(), line.sharedWith(nowhere), line, variables, folder, true));
            getAndPut(console);
            otherCommands.accept(console);
        } finally {
            server.getOutputStream().close();
            server.waitFor();
            for (Path path : List.of(cluster.resolve(LocalClusterFile.FILE), cluster, folder)) {
                Files.deleteIfExists(path);
            }
        }
    }

    private static void getAndPut(Console console) {
        Kv.run(new String[] {"put", "greeting", "hello"}, console);
        Kv.run(new String[] {"get", "greeting"}, console);
    }

    private static Process startServer() throws IOException {
        Path classes = Path.of(URI.create(GetPutAotTraining.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        Path serverJar = Path.of(System.getProperty("java.class.path")).resolveSibling("server.jar");
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        serverJar + File.pathSeparator + classes,
                        AotTrainingServer.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Skips other lines, because Java prints its own warnings to standard output. */
    private static int readPort(Process server) throws IOException {
        return server.inputReader()
                .lines()
                .filter(line -> line.matches("\\d+"))
                .findFirst()
                .map(Integer::parseInt)
                .orElseThrow(() -> new IOException("the node ended before it printed its port"));
    }
}
