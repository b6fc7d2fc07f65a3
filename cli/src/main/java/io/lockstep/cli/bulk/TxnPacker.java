package io.lockstep.cli.bulk;

import io.lockstep.api.TxnRequest;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.client.ClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Packs writes into transactions, in their order. It assumes the default limits, and halves a transaction that a
 * cluster with lower ones rejects. An item is divided only if it is too large for a transaction of its own.
 *
 * @param <T> an item: one or more writes that belong together
 */
public final class TxnPacker<T> {
    /** The default of {@code --max-txn-ops}. */
    private static final int MAX_KEYS = 128;

    /** A little less than the default of {@code --max-request-bytes}. */
    private static final int MAX_BYTES = 1_550_000;

    /** What an item takes up in a transaction. */
    public record Size(int keys, long bytes) {
        private static final Size NONE = new Size(0, 0);

        public static Size of(TxnRequest txn) {
            return new Size(txn.getSuccessCount(), txn.getSerializedSize());
        }

        /** Whether it is within the default limits. */
        public boolean fits() {
            return keys <= MAX_KEYS && bytes <= MAX_BYTES;
        }

        private Size plus(Size other) {
            return new Size(keys + other.keys, bytes + other.bytes);
        }
    }

    /** Sends items in one transaction. */
    @FunctionalInterface
    public interface Sender<T> {
        /** Returns false to get the items again in two halves, which needs at least two of them. */
        boolean send(List<T> items);
    }

    private final Function<T, Size> size;
    private final Function<T, List<T>> parts;
    private final Sender<T> sender;
    private List<T> batch = new ArrayList<>();
    private Size batchSize = Size.NONE;

    /** Creates a packer of items that can't be divided. */
    public TxnPacker(Function<T, Size> size, Sender<T> sender) {
        this(size, List::of, sender);
    }

    /** @param parts divides an item; it returns a single part if that is not possible */
    public TxnPacker(Function<T, Size> size, Function<T, List<T>> parts, Sender<T> sender) {
        this.size = size;
        this.parts = parts;
        this.sender = sender;
    }

    /** Adds an item, and first sends the earlier ones if it does not fit next to them. */
    public void add(T item) {
        Size own = size.apply(item);
        List<T> divided = own.fits() ? List.of(item) : parts.apply(item);
        if (divided.size() > 1) {
            divided.forEach(this::add);
            return;
        }
        if (!batchSize.plus(own).fits()) {
            flush();
        }
        batch.add(item);
        batchSize = batchSize.plus(own);
    }

    /** Sends the items that are left. */
    public void flush() {
        List<T> items = batch;
        batch = new ArrayList<>();
        batchSize = Size.NONE;
        if (!items.isEmpty()) {
            send(items);
        }
    }

    private void send(List<T> items) {
        List<T> divided = items;
        try {
            if (sender.send(items)) {
                return;
            }
        } catch (ClientException failed) {
            divided = items.size() == 1 ? parts.apply(items.get(0)) : items;
            if (divided.size() == 1 || !ErrorExplainer.isRequestTooLarge(failed)) {
                throw failed;
            }
        }
        send(divided.subList(0, divided.size() / 2));
        send(divided.subList(divided.size() / 2, divided.size()));
    }
}
