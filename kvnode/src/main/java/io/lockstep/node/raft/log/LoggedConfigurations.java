package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.LogStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration entries that the log holds at startup. JRaft keeps copies of them in a column family of their own,
 * and a crash while it cuts the log's tail leaves a copy of an entry that is gone. Such copies are dropped. Only the
 * thread that starts JRaft uses this class.
 */
final class LoggedConfigurations {
    private static final Logger LOG = LoggerFactory.getLogger(LoggedConfigurations.class);

    private final LogStorage log;
    private final ConfigurationManager copies = new ConfigurationManager();
    private List<ConfigurationEntry> entries = List.of();

    LoggedConfigurations(LogStorage log) {
        this.log = log;
    }

    /** Returns JRaft's copies of the configuration entries, which its log storage loads when it opens. */
    ConfigurationManager copies() {
        return copies;
    }

    void giveTo(ConfigurationManager manager) {
        entries = collect();
        entries.forEach(manager::add);
    }

    private List<ConfigurationEntry> collect() {
        copies.truncateSuffix(log.getLastLogIndex());
        // ConfigurationManager exposes only its last entry, so take the entries off from the end.
        List<ConfigurationEntry> kept = new ArrayList<>();
        while (copies.getLastConfiguration().getId().getIndex() > 0) {
            ConfigurationEntry entry = copies.getLastConfiguration();
            copies.truncateSuffix(entry.getId().getIndex() - 1);
            if (isInLog(entry)) {
                kept.add(0, entry);
            } else {
                LOG.warn("configuration entry {} is not in the log: dropped", entry.getId());
            }
        }
        return kept;
    }

    private boolean isInLog(ConfigurationEntry entry) {
        long index = entry.getId().getIndex();
        LogEntry stored = index < log.getFirstLogIndex() ? null : log.getEntry(index);
        return stored != null
                && stored.getType() == EntryType.ENTRY_TYPE_CONFIGURATION
                && stored.getId().getTerm() == entry.getId().getTerm();
    }

    /**
     * Builds the metadata that a snapshot up to exactly the given index would have.
     *
     * @param newest the metadata of the newest snapshot on disk; null if there is none
     * @return empty if that snapshot covers the index, the entry is not in the log, or no configuration is known
     */
    Optional<SnapshotMeta> metaOf(long index, @Nullable SnapshotMeta newest) {
        LogEntry entry = index < log.getFirstLogIndex() ? null : log.getEntry(index);
        if (entry == null || (newest != null && newest.getLastIncludedIndex() >= index)) {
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
