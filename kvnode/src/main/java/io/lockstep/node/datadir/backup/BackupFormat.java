package io.lockstep.node.datadir.backup;

import java.nio.charset.StandardCharsets;

/**
 * The format of a backup file:
 *
 * <pre>
 * "LOCKSTEP BACKUP\n"                      16 bytes
 * version of this layout                   4 bytes, big-endian like all numbers
 * length of the manifest                   4 bytes
 * manifest                                 BackupManifest
 * CRC-32C of all of the above              4 bytes
 * for each file of the manifest: content, then its CRC-32C (4 bytes)
 * zeros up to a multiple of 512
 * SHA-256 of all of the above              32 bytes
 * </pre>
 *
 * etcd's tools expect the padding and the SHA-256 at the end of a saved snapshot.
 */
final class BackupFormat {
    static final byte[] MAGIC = "LOCKSTEP BACKUP\n".getBytes(StandardCharsets.US_ASCII);
    static final int VERSION = 1;
    static final int CRC_BYTES = Integer.BYTES;
    static final int DIGEST_BYTES = 32;
    static final int BLOCK_BYTES = 512;

    /** A generous size limit for the manifest, so that a damaged length field can't exhaust the memory. */
    static final int MAX_MANIFEST_BYTES = 16 << 20;

    private BackupFormat() {}

    static long padding(long bytes) {
        return (BLOCK_BYTES - bytes % BLOCK_BYTES) % BLOCK_BYTES;
    }
}
