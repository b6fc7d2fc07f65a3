package io.lockstep.node.state.share;

import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.Share;

/**
 * Disables the links of a restored store. It may be a spare copy, which must neither pull nor replace the real site.
 */
public final class RestoredLinkDisabler {
    private RestoredLinkDisabler() {}

    public static void cut(ApplyBatch batch) {
        for (Share share : ShareRows.records(batch)) {
            Share off = ShareConfigChanges.setLinks(
                    share, SetLinks.newBuilder().setCut(true).build());
            batch.put(ColumnFamily.META, ShareRows.recordKey(share), off.toByteArray());
        }
    }
}
