package io.lockstep.cli.undo;

import com.google.protobuf.ByteString;
import io.lockstep.api.TxnRequest;
import io.lockstep.cli.command.Explain;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Waiting;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The writes of an undo. They wait in a temporary file, so their number is not limited by memory, and a compaction
 * while the user reads or the undo runs loses nothing.
 */
final class Writes implements Closeable {
    /** The default of {@code --max-txn-ops}. */
    private static final int MAX_KEYS = 128;

    /** A little less than the default of {@code --max-request-bytes}. */
    private static final int MAX_BYTES = 1_550_000;

    private final KvClient client;
    private final SeekableByteChannel file;
    private final OutputStream out;
    private long total;
    private long written;

    Writes(KvClient client) throws IOException {
        this.client = client;
        this.file = Files.newByteChannel(
                Files.createTempFile("kv-undo", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        this.out = new BufferedOutputStream(Channels.newOutputStream(file));
    }

    void add(Step step) throws IOException {
        step.toRequest().writeDelimitedTo(out);
        total++;
    }

    long total() {
        return total;
    }

    /** Returns how many keys are known to be written. */
    long written() {
        return written;
    }

    /**
     * Sends the writes. If all fit into one transaction, all or none are written. Otherwise each key that is unchanged is.
     *
     * @param changed is notified of each key that stays because a client has changed it since it was shown
     */
    void send(Progress progress, Consumer<ByteString> changed) throws IOException {
        out.flush();
        InputStream in = new BufferedInputStream(Channels.newInputStream(file.position(0)));
        List<TxnRequest> batch = new ArrayList<>();
        long bytes = 0;
        for (TxnRequest next = TxnRequest.parseDelimitedFrom(in);
                next != null;
                next = TxnRequest.parseDelimitedFrom(in)) {
            if (batch.size() == MAX_KEYS || (!batch.isEmpty() && bytes + next.getSerializedSize() > MAX_BYTES)) {
                send(batch, changed);
                progress.count(written, total, "keys");
                batch.clear();
                bytes = 0;
            }
            batch.add(next);
            bytes += next.getSerializedSize();
        }
        send(batch, changed);
    }

    private void send(List<TxnRequest> batch, Consumer<ByteString> changed) {
        TxnRequest.Builder all = TxnRequest.newBuilder();
        batch.forEach(all::mergeFrom);
        try {
            if (Waiting.on(client.raw().txn(all.build())).getSucceeded()) {
                written += batch.size();
                return;
            }
            if (batch.size() == total) {
                return;
            }
        } catch (ClientException failed) {
            if (batch.size() == 1 || !Explain.isTooMuch(failed)) { // the cluster's limits may be below the defaults
                throw failed;
            }
        }
        if (batch.size() == 1) {
            changed.accept(all.getCompare(0).getKey());
        } else {
            send(batch.subList(0, batch.size() / 2), changed);
            send(batch.subList(batch.size() / 2, batch.size()), changed);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
