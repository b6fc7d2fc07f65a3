package io.lockstep.jepsen.run;

import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.proto.text.ShellQuoting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a test whose workload is the user's program.
 *
 * @param test the cluster and the faults; its time is the limit for the program, and again for the check
 * @param check a command for the shell, or null
 * @param duration how long a service runs after its first request; zero for a program that ends by itself
 */
public record ProgramOptions(
        TestOptions test,
        List<String> command,
        int copies,
        @Nullable String check,
        Duration duration) {
    public static final String DEFAULT_FAULTS = "lost-answer,lagging-member,no-majority,partition,kill-leader";

    public ProgramOptions {
        command = List.copyOf(command);
    }

    /** Creates the settings for a program that ends by itself. */
    ProgramOptions(TestOptions test, List<String> command, int copies, @Nullable String check) {
        this(test, command, copies, check, Duration.ZERO);
    }

    /** A copy can fall behind only if others continue, and only a service can be expected to survive a second start. */
    public static List<FaultKind> defaultFaults(boolean severalCopies, boolean service) {
        return FaultKind.parse(
                DEFAULT_FAULTS + (severalCopies ? ",copies,compact-unseen" : "") + (service ? ",kill-copy" : ""));
    }

    boolean isService() {
        return !duration.isZero();
    }

    /** The command line that repeats the test. */
    public String again() {
        List<Object> words = new ArrayList<>(List.of("kv", "jepsen", "run", "-n", FaultKind.format(test.faults())));
        words.addAll(List.of("--time", test.time().toSeconds(), "--seed", test.seed()));
        words.addAll(List.of("--nodes", test.nodes(), "--server", test.server().name(), "--copies", copies));
        test.server().file().ifPresent(file -> words.add("--server-path=" + file));
        test.server().extraFlags().forEach(flag -> words.add("--server-flag=" + flag));
        if (isService()) {
            words.addAll(List.of("--duration", duration.toSeconds()));
        }
        if (check != null) {
            words.addAll(List.of("--check", check));
        }
        words.add("--");
        words.addAll(command);
        return words.stream().map(ShellQuoting::of).collect(Collectors.joining(" "));
    }
}
