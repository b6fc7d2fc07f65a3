package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.lockstep.node.state.storage.RaftLogOptions;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;

/**
 * Registers the RocksDB options for the log with JRaft. This happens only once per JVM, because JRaft keeps a single
 * global set of these options.
 */
final class RocksLogOptionsInstaller {
    private static boolean registered;

    private RocksLogOptionsInstaller() {}

    static synchronized void register() {
        if (registered) {
            return;
        }
        ColumnFamilyOptions family = RaftLogOptions.familyOptions();
        StorageOptionsFactory.registerRocksDBOptions(RocksDBLogStorage.class, RaftLogOptions.dbOptions());
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(RocksDBLogStorage.class, family);
        // Otherwise JRaft would use a table format of its own, with a cache of 512 MiB.
        if (family.tableFormatConfig() instanceof BlockBasedTableConfig table) {
            StorageOptionsFactory.registerRocksDBTableFormatConfig(RocksDBLogStorage.class, table);
        }
        registered = true;
    }
}
