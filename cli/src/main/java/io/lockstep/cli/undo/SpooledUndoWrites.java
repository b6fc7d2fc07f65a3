package io.lockstep.cli.undo;

import com.google.protobuf.ByteString;
import io.lockstep.api.TxnRequest;
import io.lockstep.cli.bulk.TxnPacker;
import io.lockstep.cli.bulk.WritePreflightCheck;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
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
import java.util.List;
import java.util.function.Consumer;

/**
 * The writes of an undo, spooled to a temporary file. So their number is not limited by memory, and a compaction while
 * the user reads the preview or the undo runs loses nothing.
 */
final class SpooledUndoWrites implements Closeable {
    private final KvClient client;
    private final SeekableByteChannel file;
    private final OutputStream out;
    private long total;
    private long written;

    SpooledUndoWrites(KvClient client) throws IOException {
        this.client = client;
        this.file = Files.newByteChannel(
                Files.createTempFile("kv-undo", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        this.out = new BufferedOutputStream(Channels.newOutputStream(file));
    }

    void add(KeyUndoStep step) throws IOException {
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
     * Sends the writes. If all fit into one transaction, all or none are written. Otherwise every key that is still
     * unchanged is written.
     *
     * @param changed is notified of each key that stays because a client has changed it since it was shown
     */
    void send(ProgressIndicator progress, Consumer<ByteString> changed) throws IOException {
        TxnPacker<TxnRequest> packer = new TxnPacker<>(TxnPacker.Size::of, batch -> send(batch, changed));
        forEach(write -> {
            packer.add(write);
            progress.count(written, total, "keys");
        });
        packer.flush();
    }

    private boolean send(List<TxnRequest> batch, Consumer<ByteString> changed) {
        TxnRequest.Builder all = TxnRequest.newBuilder();
        batch.forEach(all::mergeFrom);
        if (InterruptibleWait.await(client.raw().txn(all.build())).getSucceeded()) {
            written += batch.size();
        } else if (batch.size() < total) {
            if (batch.size() > 1) {
                return false;
            }
            changed.accept(all.getCompare(0).getKey());
        }
        return true;
    }

    void check(WritePreflightCheck check) throws IOException {
        forEach(write -> check.add(WritePreflightCheck.Write.of(write)));
        check.finish();
    }

    private void forEach(Consumer<TxnRequest> action) throws IOException {
        out.flush();
        InputStream in = new BufferedInputStream(Channels.newInputStream(file.position(0)));
        for (TxnRequest next = TxnRequest.parseDelimitedFrom(in);
                next != null;
                next = TxnRequest.parseDelimitedFrom(in)) {
            action.accept(next);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
