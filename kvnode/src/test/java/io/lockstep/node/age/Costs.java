package io.lockstep.node.age;

import com.google.common.collect.Sets;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Runs a scenario up to the end of a day, and measures what a member costs then. Nothing else may run in this JVM.
 * What several nodes hold is divided by their number.
 */
final class Costs {
    /** The last days pass hour by hour. Their mean gives the bytes of a day, so that rare merges count too. */
    private static final int LAST_DAYS = 30;

    private static final int LAST_DAYS_OF_SEVERAL_NODES = 5;

    /** Earlier days pass in longer steps, because each step costs a node a flush, and about 10 ms of CPU. */
    private static final int STEP_HOURS = Integer.getInteger("year.stepHours", 3);

    private final Map<CostMetric, Long> figures = new EnumMap<>(CostMetric.class);
    private final long heapBefore = ThisProcess.heapBytes();
    private final long nativeBefore = ThisProcess.nativeBytes();
    private final long filesBefore = ThisProcess.openFiles();
    private final Set<String> threadsBefore = ThisProcess.threads();
    private int contentHash;

    private Costs() {}

    /** @param firstDay the first day that the members live through; they are given the data of the earlier ones */
    static Costs of(Scenario scenario, int firstDay, int lastDay, Path folder) throws Exception {
        Costs costs = new Costs();
        try (ScenarioRun life = new ScenarioRun(scenario, folder)) {
            life.start();
            life.beginAt(firstDay);
            int days = lastDay - firstDay + 1;
            costs.live(life, days);
            costs.measureProcess(life.nodes());
            Client.soon().ignoreExceptions().untilAsserted(() -> costs.measureFiles(life, days)); // a file may vanish
            costs.measureWork(life);
        }
        DurableFiles.delete(folder);
        return costs;
    }

    long get(CostMetric figure) {
        return Math.max(0, figures.get(figure));
    }

    /** A hash of all keys and values. */
    int contentHash() {
        return contentHash;
    }

    private void live(ScenarioRun life, int days) throws Exception {
        int lastDays = Math.min(days, life.nodes() == 1 ? LAST_DAYS : LAST_DAYS_OF_SEVERAL_NODES);
        long written = 0;
        for (int left = days; left > 0; left--) {
            long before = ThisProcess.writtenBytes();
            life.liveDay(left <= lastDays ? 1 : STEP_HOURS);
            written += left <= lastDays ? ThisProcess.writtenBytes() - before : 0;
            if (left > 1) {
                life.restartIfDue();
            }
        }
        figures.put(CostMetric.WRITTEN, written / lastDays / life.nodes());
        ThisProcess.awaitQuiet();
    }

    private void measureProcess(int nodes) {
        figures.put(CostMetric.HEAP, (ThisProcess.heapBytes() - heapBefore) / nodes);
        figures.put(CostMetric.NATIVE, (ThisProcess.nativeBytes() - nativeBefore) / nodes);
        figures.put(CostMetric.OPEN_FILES, (ThisProcess.openFiles() - filesBefore) / nodes);
        figures.put(
                CostMetric.THREADS,
                (long) Sets.difference(ThisProcess.threads(), threadsBefore).size() / nodes);
    }

    private void measureFiles(ScenarioRun life, int days) throws IOException {
        Map<Object, Long> log = new HashMap<>();
        Map<Object, Long> others = new HashMap<>();
        for (Path file : filesIn(life.data)) {
            BasicFileAttributes inode = Files.readAttributes(file, BasicFileAttributes.class);
            (file.toString().endsWith(".segment") ? log : others).put(inode.fileKey(), inode.size());
        }
        figures.put(CostMetric.FILES, (long) (log.size() + others.size()) / life.nodes());
        figures.put(CostMetric.LOG, log.values().stream().reduce(0L, Long::sum) / life.nodes());
        figures.put(CostMetric.DISK, others.values().stream().reduce(0L, Long::sum) / life.nodes());
        long keptDays = Math.min(
                days, ArchiveSettings.at(life.archive.toString()).retention().toDays());
        figures.put(
                CostMetric.ARCHIVE,
                Files.exists(life.archive) ? filesIn(life.archive).size() / keptDays : 0);
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> tree = Files.walk(folder)) {
            return tree.filter(Files::isRegularFile).toList();
        }
    }

    /** The reads follow the restart, so that no cache hides their work. */
    private void measureWork(ScenarioRun life) throws Exception {
        figures.put(CostMetric.REVISIONS, life.client().keptRevisions());
        List<KeyValue> keys = life.client().list();
        contentHash = keys.stream()
                .map(each -> List.of(each.getKey(), each.getValue()))
                .toList()
                .hashCode();
        figures.put(CostMetric.BACKUP, life.client().backupBytes());
        AgingNode member = life.spareMember();
        ThisProcess.awaitQuiet();
        member.crash();
        measure(CostMetric.RESTART, () -> {
            member.startAgain();
            return member.client().revision();
        });
        measure(
                CostMetric.GET,
                () -> member.client()
                        .get(keys.isEmpty() ? Load.key("locks", 1) : keys.get(0).getKey()));
        measure(CostMetric.LIST, member.client()::list);
        measure(CostMetric.NEW_MEMBER, () -> {
            life.addMember();
            return life;
        });
    }

    private void measure(CostMetric figure, Callable<?> work) throws Exception {
        ThisProcess.awaitQuiet();
        long before = ThisProcess.readBytes() + ThisProcess.writtenBytes();
        work.call();
        figures.put(figure, ThisProcess.readBytes() + ThisProcess.writtenBytes() - before);
    }
}
