package io.lockstep.leftovers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the processes below this JVM. On Linux it also finds those whose parent has ended, because they still have this
 * JVM's environment variable.
 *
 * <p>It is called after every test, so it examines each of the machine's other processes only once.
 */
final class ProcessFinder {
    private static final String VARIABLE = "STARTED_BY_TESTS";

    private final Set<String> foreignPids = new HashSet<>();

    List<ProcessHandle> find() {
        String[] pids = new File("/proc").list((folder, name) -> Character.isDigit(name.charAt(0)));
        if (pids == null) {
            return ProcessHandle.current().descendants().toList();
        }
        foreignPids.retainAll(new HashSet<>(List.of(pids))); // the kernel reuses the pids of ended processes
        List<ProcessHandle> started = new ArrayList<>();
        for (String pid : pids) {
            if (!foreignPids.contains(pid)) {
                ProcessHandle.of(Long.parseLong(pid))
                        .filter(process -> hasOurVariable(process) || isBelowThisJvm(process))
                        .ifPresentOrElse(started::add, () -> foreignPids.add(pid));
            }
        }
        return List.copyOf(started);
    }

    private static boolean isBelowThisJvm(ProcessHandle process) {
        return Stream.iterate(process.parent(), Optional::isPresent, parent -> parent.flatMap(ProcessHandle::parent))
                .anyMatch(Optional.of(ProcessHandle.current())::equals);
    }

    private static boolean hasOurVariable(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/environ"), ISO_8859_1)
                    .contains(VARIABLE + "=" + System.getenv(VARIABLE) + "\0");
        } catch (IOException endedOrForeign) {
            return false;
        }
    }
}
