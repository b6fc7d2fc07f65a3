package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/** Reads and writes the file in which JRaft stores the current term and the vote. */
final class VoteFile {
    private static final String NAME = "raft_meta";

    private VoteFile() {}

    /**
     * Replaces the file durably, as JRaft does. Each attempt writes a whole temporary file, so it may be repeated even
     * after a failed sync.
     */
    static void write(Path directory, long term, PeerId vote) throws IOException {
        Path file = directory.resolve(NAME);
        StablePBMeta meta = StablePBMeta.newBuilder()
                .setTerm(term)
                .setVotedfor(vote.toString())
                .build();
        try {
            if (!new ProtoBufFile(file.toString()).save(meta, true)) {
                throw new IOException(file + " can't be replaced");
            }
        } catch (IOException e) {
            throw DiskFullException.ifFull(e, directory, 0);
        }
    }

    /** The stored term; empty if there is no file. */
    static OptionalLong term(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return OptionalLong.empty();
        }
        StablePBMeta meta = new ProtoBufFile(file.toString()).load();
        if (meta == null) {
            throw new IOException(file + " is empty or damaged");
        }
        return OptionalLong.of(meta.getTerm());
    }
}
