package io.lockstep.node.datadir.recover;

import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.datadir.backup.EtcdDataReader;
import io.lockstep.proto.backup.RecoveryPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The backup that a recovery writes for the other machines, and the plan in its manifest. */
record RecoveryPlanFile(Path file, RecoveryPlan plan) {
    /**
     * Returns the newest such file. A repeated recovery supersedes the earlier ones, but a wildcard matches their files
     * too.
     */
    static Optional<RecoveryPlanFile> newest(List<Path> files) throws IOException {
        List<RecoveryPlanFile> results = new ArrayList<>();
        for (Path file : files) {
            if (!SurvivingReplica.isReport(file) && !EtcdDataReader.isAt(file)) {
                results.add(new RecoveryPlanFile(
                        file, BackupReader.check(file, false).manifest().getRecovery()));
            }
        }
        results.removeIf(result -> result.plan().getWaitingCount() == 0);
        if (!results.isEmpty() && results.size() < files.size()) {
            throw new ReplicaSelector.Refused(
                    results.get(0).file() + " is the result of a recovery, and can't be combined with a report or"
                            + " backup: name only the file that \"kv recover\" has printed last");
        }
        return results.stream().max(Comparator.comparing(result -> result.plan().getToken()));
    }
}
