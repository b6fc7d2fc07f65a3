package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.MemberListRequest;
import io.lockstep.node.KvNode;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Runs the commands of a page as they are printed, in a real shell. A block of them follows a comment with its name.
 * The shell hands {@code kv}, {@code systemctl} and {@code curl} back to this JVM, which saves a process for each.
 */
final class PageCommands {
    private static final Pattern BLOCK = Pattern.compile("(?s)(?:<!-- ([^\n]*) -->\n *)?```sh\n(.*?)```");

    /** A call is a folder with its input and arguments. The shell names it on 4, and reads the exit code from 3. */
    private static final String PRELUDE = """
            exec 3<&0 4>&1 < typed > printed 2>&1
            call() {
                call=$(mktemp -d "$PWD/call.XXXXXX")
                case "$2 $3" in put* | import* | recover* | undo* | 'user passwd') cat ;; esac > "$call/in"
                printf '%s\\0' "$@" > "$call/arguments"
                echo "$call" >&4
                read -r code <&3
                cat "$call/out"
                cat "$call/err" >&2
                return "$code"
            }
            kv() { call kv "$@"; }
            systemctl() { call systemctl "$@"; }
            curl() { call curl "$@"; }
            chown() { test -e "$3"; }
            set -e
            """;

    /** The scripts by their names; one without a name is under "". */
    private final Map<String, String> blocks = new LinkedHashMap<>();

    private final Path folder;

    PageCommands(Path page, Path folder) throws IOException {
        this.folder = folder;
        BLOCK.matcher(Files.readString(page))
                .results()
                .forEach(block -> blocks.put(Objects.requireNonNullElse(block.group(1), ""), block.group(2)));
    }

    Set<String> names() {
        return blocks.keySet();
    }

    /** Runs a block that must succeed, and returns what it printed. */
    String run(String name, ManualExampleMachines.Machine on) throws IOException, InterruptedException {
        KvRun.Result result = attempt(name, on, "");
        assertThat(result.exitCode())
                .as("\"%s\" printed:%n%s", name, result.out())
                .isZero();
        return result.out();
    }

    /** Runs a block up to its first command that fails. Errors are part of the output. */
    KvRun.Result attempt(String name, ManualExampleMachines.Machine on, String typed)
            throws IOException, InterruptedException {
        Path work = Files.createTempDirectory(folder, "shell");
        Files.writeString(work.resolve("typed"), typed);
        String hostname = "hostname() { echo " + on.file("/").getFileName() + "; }\n";
        String script = PRELUDE + hostname + on.withOwnFiles(Objects.requireNonNull(blocks.get(name), name));
        Process shell =
                new ProcessBuilder("sh", "-c", script).directory(work.toFile()).start();
        try (BufferedReader calls = shell.inputReader(StandardCharsets.UTF_8);
                BufferedWriter codes = shell.outputWriter(StandardCharsets.UTF_8)) {
            for (String call = calls.readLine(); call != null; call = calls.readLine()) {
                codes.write(answer(Path.of(call), on) + "\n");
                codes.flush();
            }
            return new KvRun.Result(shell.waitFor(), Files.readString(work.resolve("printed")), "");
        } finally {
            shell.descendants().forEach(ProcessHandle::destroy);
            shell.destroy();
        }
    }

    private static int answer(Path call, ManualExampleMachines.Machine on) throws IOException {
        List<String> words = List.of(Files.readString(call.resolve("arguments")).split("\0"));
        List<String> arguments = words.subList(1, words.size());
        KvRun.Result result = switch (words.get(0)) {
            case "kv" -> kv(Files.readString(call.resolve("in")), arguments, on);
            case "curl" -> new KvRun.Result(0, on.get(words.get(words.size() - 1)), "");
            default -> systemctl(arguments, on);
        };
        Files.writeString(call.resolve("out"), result.out(), StandardCharsets.ISO_8859_1);
        Files.writeString(call.resolve("err"), result.err(), StandardCharsets.ISO_8859_1);
        return result.exitCode();
    }

    /** A recovery or an undo reads its response only from a terminal. */
    private static KvRun.Result kv(String input, List<String> arguments, ManualExampleMachines.Machine on) {
        System.setProperty(
                "kv.typed",
                Boolean.toString(List.of("recover", "undo").contains(arguments.get(0)) && !input.isEmpty()));
        try {
            return on.kv(input, arguments);
        } finally {
            System.clearProperty("kv.typed");
        }
    }

    /** As with the package's service, a start returns once the node serves. */
    private static KvRun.Result systemctl(List<String> arguments, ManualExampleMachines.Machine on) throws IOException {
        String action = arguments.get(0);
        assertThat(action).isIn("start", "stop", "restart");
        assertThat(arguments).endsWith("lockstep");
        if (!action.equals("start")) {
            on.stop();
        }
        if (!action.equals("stop")) {
            on.start();
            if (!arguments.contains("--no-block")) {
                await().atMost(ManualExampleMachines.TIMEOUT).until(() -> serves(on.node()));
            }
        }
        return new KvRun.Result(0, "", "");
    }

    /** A new member knows its leader long before it has caught up. A refusal for lack of a user is a response too. */
    private static boolean serves(KvNode node) {
        try {
            ClusterGrpc.newBlockingStub(node.channel())
                    .memberList(
                            MemberListRequest.newBuilder().setLinearizable(true).build());
            return true;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() == Status.Code.INVALID_ARGUMENT && node.leaderId() != 0;
        }
    }

    /** Puts a value of this run in the place of an example on the page. */
    void fill(String example, String actual) {
        blocks.replaceAll((name, script) -> script.replace(example, actual));
    }
}
