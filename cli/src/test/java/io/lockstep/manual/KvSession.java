package io.lockstep.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.Kv;
import io.lockstep.cli.KvRun;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the {@code kv} commands of a page in this JVM, and compares their output with the page's. */
final class KvSession {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** These commands change nothing, so they are repeated until the cluster has reached the state that is shown. */
    private static final Set<String> READS = Set.of("get", "status");

    private final Path folder;
    private final Map<String, String> environment;

    /** The id of the lease that was granted last. It replaces the id that the page shows. */
    private String lease = "";

    KvSession(Path folder, Map<String, String> environment) {
        this.folder = folder;
        this.environment = environment;
    }

    void check(Step step, String... options) throws InterruptedException {
        List<String> words =
                new ArrayList<>(step.words().subList(1, step.words().size()));
        words.replaceAll(word -> word.matches("\\p{XDigit}{16}") ? lease : word);
        words.addAll(List.of(options));
        if (step.endless()) {
            checkEndless(step, words);
        } else if (READS.contains(words.get(0))) {
            await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> assertShown(step, run(words, step.input())));
        } else {
            if (Set.of("put", "del", "txn", "lease", "compact", "site", "conflicts")
                    .contains(words.get(0))) {
                words.add("--command-timeout=" + TIMEOUT.toSeconds() + "s");
            }
            String output = run(words, step.input());
            assertShown(step, output);
            if (output.contains(" granted ")) {
                lease = output.split(" ", -1)[1];
            }
        }
    }

    private void checkEndless(Step step, List<String> words) throws InterruptedException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Thread command = new Thread(() -> run(words, step.input(), output));
        command.start();
        try {
            await().atMost(TIMEOUT).untilAsserted(() -> assertShown(step, output.toString(UTF_8)));
        } finally {
            command.interrupt();
            command.join();
        }
    }

    private static void assertShown(Step step, String output) {
        assertThat(step.masked(output)).as("%s printed:%n%s", step, output).matches(step.expected());
        if (!step.shown().startsWith("kv: ")) {
            assertThat(output).as("%s", step).doesNotContainPattern("(?m)^kv: ");
        }
    }

    /** Returns output and errors together, as a terminal shows them. */
    String run(List<String> words, String input) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        run(words, input, output);
        return output.toString(UTF_8);
    }

    private void run(List<String> words, String input, ByteArrayOutputStream output) {
        ByteArrayInputStream typed = new ByteArrayInputStream(input.getBytes(UTF_8));
        Kv.run(words.toArray(String[]::new), new KvRun(environment, folder).console(typed, output));
    }
}
