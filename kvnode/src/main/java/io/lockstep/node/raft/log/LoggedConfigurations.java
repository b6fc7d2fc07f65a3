package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The Raft configuration entries that are in the log at startup. Only the thread that starts JRaft uses this class. */
final class LoggedConfigurations {
    private final List<ConfigurationEntry> entries;

    LoggedConfigurations(List<LogEntry> logged) {
        this.entries =
                logged.stream().map(LoggedConfigurations::configurationOf).toList();
    }

    private static ConfigurationEntry configurationOf(LogEntry entry) {
        Configuration old = entry.getOldPeers() == null
                ? new Configuration()
                : new Configuration(entry.getOldPeers(), entry.getOldLearners());
        return new ConfigurationEntry(entry.getId(), new Configuration(entry.getPeers(), entry.getLearners()), old);
    }

    void giveTo(ConfigurationManager manager) {
        entries.forEach(manager::add);
    }

    /**
     * Builds the metadata that a snapshot up to exactly the given entry would have.
     *
     * @param newest the metadata of the newest snapshot on disk; null if there is none
     * @return empty if that snapshot covers the entry, or no configuration is known
     */
    Optional<SnapshotMeta> metaOf(LogEntry entry, @Nullable SnapshotMeta newest) {
        long index = entry.getId().getIndex();
        if (newest != null && newest.getLastIncludedIndex() >= index) {
            return Optional.empty();
        }
        SnapshotMeta.Builder meta = SnapshotMeta.newBuilder();
        Optional<ConfigurationEntry> last = entries.stream()
                .filter(logged -> logged.getId().getIndex() <= index)
                .reduce((earlier, later) -> later);
        if (last.isPresent()) {
            addMembers(meta, last.get());
        } else if (newest != null) {
            // The configuration has not changed since the newest snapshot.
            meta.mergeFrom(newest);
        } else {
            return Optional.empty();
        }
        return Optional.of(meta.setLastIncludedIndex(index)
                .setLastIncludedTerm(entry.getId().getTerm())
                .build());
    }

    private static void addMembers(SnapshotMeta.Builder meta, ConfigurationEntry entry) {
        entry.getConf().forEach(peer -> meta.addPeers(peer.toString()));
        entry.getConf().getLearners().forEach(peer -> meta.addLearners(peer.toString()));
        entry.getOldConf().forEach(peer -> meta.addOldPeers(peer.toString()));
        entry.getOldConf().getLearners().forEach(peer -> meta.addOldLearners(peer.toString()));
    }
}
