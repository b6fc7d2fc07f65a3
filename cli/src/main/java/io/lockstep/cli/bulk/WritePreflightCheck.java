package io.lockstep.cli.bulk;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.GoStyleFormat;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.proto.share.SharedWriteLimit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the writes that the cluster would reject, before any is made. A dry run and the real run make the same check.
 *
 * <p>A probe is a transaction with writes in a branch that never runs. The cluster still checks their size, the
 * permissions, its alarms and the site's role. Probes pass through the log, so only the largest write is probed, and
 * the other keys only if authentication is on. The rules of shared prefixes apply only to writes that run, so this
 * class checks those itself.
 *
 * <p>Its methods throw {@link CommandFailed}, which says that nothing was written, and why.
 */
public final class WritePreflightCheck {
    /**
     * A put, or the deletion of one key.
     *
     * @param requestBytes the size of the request if this write is sent alone
     * @param place names the write in a message
     */
    public record Write(RequestOp op, int requestBytes, String place) {
        /** Describes a transaction that compares and writes one key. */
        public static Write of(TxnRequest txn) {
            return new Write(
                    txn.getSuccess(0),
                    txn.getSerializedSize(),
                    "the key " + GoStyleFormat.quote(txn.getCompare(0).getKey()));
        }

        /** Returns 0 for a deletion. */
        private int putBytes() {
            return op.getRequestPut().getKey().size()
                    + op.getRequestPut().getValue().size();
        }

        /** Returns the operation without its lease, and with a value of zeros. */
        private RequestOp blank(int valueBytes) {
            return op.hasRequestPut()
                    ? RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder()
                                    .setKey(op.getRequestPut().getKey())
                                    .setValue(ByteString.copyFrom(new byte[valueBytes])))
                            .build()
                    : op;
        }
    }

    private final KvClient client;
    private final boolean loggedIn;
    private final TxnPacker<Write> permissions =
            new TxnPacker<>(write -> new TxnPacker.Size(1, write.requestBytes()), this::arePermitted);
    private @Nullable List<SharedPrefix> shared;
    private @Nullable Write largest;
    private boolean hasAuth;

    public WritePreflightCheck(KvClient client, boolean loggedIn) {
        this.client = client;
        this.loggedIn = loggedIn;
    }

    /** Adds a write. Each key may be added once. */
    public void add(Write write) {
        try {
            if (largest == null) {
                hasAuth = mayHaveAuth();
            }
            if (largest == null || weight(write) > weight(largest)) {
                largest = write;
            }
            checkSharing(write);
            if (hasAuth) {
                permissions.add(write);
            }
        } catch (ClientException failed) {
            throw refused(failed);
        }
    }

    /** Any put outweighs a deletion, since the alarm NOSPACE blocks only puts. */
    private static int weight(Write write) {
        return write.op().hasRequestPut() ? write.requestBytes() : 0;
    }

    /** Completes the check, after the last write was added. */
    public void finish() {
        Write write = largest;
        if (write == null) {
            return;
        }
        try {
            permissions.flush();
            int surplus = probe(List.of(write.blank(write.requestBytes()))).getSerializedSize() - write.requestBytes();
            InterruptibleWait.await(client.raw()
                    .txn(probe(List.of(write.blank(Math.max(0, write.requestBytes() - surplus))))));
        } catch (ClientException failed) {
            throw ErrorExplainer.isRequestTooLarge(failed)
                    ? refused(
                            write,
                            "key and value have " + GoStyleFormat.size(write.putBytes())
                                    + ", more than the cluster's --max-request-bytes")
                    : refused(failed);
        }
    }

    private static TxnRequest probe(List<RequestOp> ops) {
        return TxnRequest.newBuilder().addAllFailure(ops).build();
    }

    private boolean mayHaveAuth() {
        try {
            return InterruptibleWait.await(client.auth().status()).getEnabled();
        } catch (ClientException failed) {
            if (ErrorExplainer.isAuthFailure(failed) || failed.code() == Status.Code.UNIMPLEMENTED) {
                return true;
            }
            throw failed;
        }
    }

    private boolean arePermitted(List<Write> writes) {
        try {
            InterruptibleWait.await(client.raw()
                    .txn(probe(writes.stream().map(write -> write.blank(0)).toList())));
            return true;
        } catch (ClientException failed) {
            if (failed.code() != Status.Code.PERMISSION_DENIED) {
                throw failed;
            }
            if (writes.size() == 1) {
                throw refused(writes.get(0), failed.reason() + "; log in as a user who may write this key");
            }
            return false;
        }
    }

    private void checkSharing(Write write) {
        PutRequest put = write.op().getRequestPut();
        if (put.getLease() == 0 && write.putBytes() <= SharedWriteLimit.MAX_BYTES) {
            return;
        }
        if (shared == null) {
            shared = sharedPrefixes(client);
        }
        for (SharedPrefix share : shared) {
            if (put.getKey().startsWith(share.prefix())) {
                throw refused(
                        write,
                        GoStyleFormat.quote(put.getKey()) + " is below the shared prefix "
                                + GoStyleFormat.quote(share.prefix())
                                + (put.getLease() != 0
                                        ? ", so it can't have a lease: remove \"lease\" and \"ttl\", or the whole line"
                                        : ", so key and value may have only " + SharedWriteLimit.MAX_BYTES
                                                + " bytes: split the value"));
            }
        }
    }

    /** Returns the shared prefixes that the user may read; none for a server that can't share. */
    public static List<SharedPrefix> sharedPrefixes(KvClient client) {
        try {
            return InterruptibleWait.await(client.shares().status());
        } catch (ClientException failed) {
            if (failed.code() != Status.Code.UNIMPLEMENTED) {
                throw failed;
            }
            return List.of();
        }
    }

    private static CommandFailed refused(Write write, String why) {
        return new CommandFailed("nothing was written: " + write.place() + ": " + why);
    }

    private CommandFailed refused(ClientException failed) {
        return new CommandFailed("nothing was written: "
                + (failed instanceof UnknownOutcome && !ErrorExplainer.isNoSpace(failed)
                        ? failed.reason() + "; it is safe to run the command again"
                        : ErrorExplainer.failure(failed, loggedIn)));
    }
}
