package io.lockstep.cli.keys;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.LeaseIdParser;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TtlSecondsConverter;
import io.lockstep.client.Compare;
import io.lockstep.client.KvClient;
import io.lockstep.client.Txn;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "put",
        description = "Writes a key.",
        footer = {
            "",
            "Without VALUE, all of standard input is the value. If the key or the value begins with -, write -- before"
                    + " the key.",
            "",
            "Examples:",
            "  kv put greeting hello",
            "  kv put greeting hello --prev-kv        also prints the previous value",
            "  kv put greeting hello --ack all        returns when every member has applied the write",
            "  kv put session/7 anna --ttl 30m        the key is deleted after 30 minutes",
            "  kv put owner anna --if-mod-rev 0       writes only if the key does not exist",
            "  kv put logo < logo.png                 the value comes from a file",
            "  kv put -- -key -value                  a key and a value that begin with -"
        })
final class PutCommand extends ClientCommand {
    /** The highest value of a node's --max-request-bytes. */
    private static final int MAX_VALUE_BYTES = 64 << 20;

    @Parameters(index = "0", paramLabel = "KEY")
    String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE")
    @Nullable
    String value;

    @Option(names = "--prev-kv", description = "Also print the previous key and value.")
    boolean previous;

    @Option(names = "--lease", paramLabel = "ID", description = "Attach the key to this lease (id in hexadecimal).")
    @Nullable
    String lease;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = TtlSecondsConverter.class,
            description = "Delete the key after this time: seconds, or a duration such as 30m.")
    @Nullable
    Long ttlSeconds;

    @Option(names = "--ignore-value", description = "Keep the key's current value.")
    boolean keepValue;

    @Option(names = "--ignore-lease", description = "Keep the key's current lease.")
    boolean keepLease;

    @Option(
            names = "--if-mod-rev",
            paramLabel = "N",
            description = "Write only if the key's mod_revision is still N, and otherwise exit with 75. With 0, write"
                    + " only if the key does not exist.")
    @Nullable
    Long modRevision;

    @Mixin
    AckOption ack = new AckOption();

    PutCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        if (key.isEmpty()) {
            throw CommandFailed.usage("the key is empty: give a key of at least one byte");
        }
        if (keepValue && value != null) {
            throw CommandFailed.usage("--ignore-value keeps the value the key has: leave VALUE out");
        }
        if (keepLease && lease != null) {
            throw CommandFailed.usage("--ignore-lease keeps the lease the key has: leave --lease out");
        }
        if (ttlSeconds != null && ttlSeconds <= 0) {
            throw CommandFailed.usage("--ttl " + ttlSeconds + " must be above 0: leave it out for a key that stays");
        }
        if (ttlSeconds != null && (keepLease || lease != null)) {
            throw CommandFailed.usage("--ttl gives the key a lease: leave --lease and --ignore-lease out");
        }
        if (modRevision != null && modRevision < 0) {
            throw CommandFailed.usage("--if-mod-rev is " + modRevision + "; it must be 0 (no such key) or more");
        }
        if (modRevision != null && ack.kind == AckOption.Kind.accepted) {
            throw CommandFailed.usage("--ack accepted returns before --if-mod-rev is checked: leave --ack out");
        }
        leaseId();
    }

    @Override
    public boolean readsInput() {
        return value == null && !keepValue;
    }

    @Override
    public boolean printsProtobuf() {
        return true;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        ack.checkServer(client);
        PutResponse response = modRevision == null
                ? InterruptibleWait.await(client.raw().put(request()))
                : putIfUnchanged(client, modRevision);
        output.printer().put(out, response);
        if ("-".equals(value) && console().terminal()) {
            console().note("kv: the value is now \"-\"; to read it from standard input, leave VALUE out");
        }
        return AckOption.report(response.getHeader(), client, console());
    }

    private PutResponse putIfUnchanged(KvClient client, long expected) {
        PutRequest.Builder put = request().toBuilder().clearAck().clearTtl();
        if (ttlSeconds != null) {
            // A put inside a transaction can't have a TTL, so the key gets a lease of its own.
            put.setLease(InterruptibleWait.await(client.leases().grant(ttlSeconds, 0))
                    .getID());
        }
        TxnRequest txn = Txn.when(Compare.modRevision(put.getKey()).equalTo(expected)).toRequest().toBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .setAck(ack.wire())
                .build();
        TxnResponse response = InterruptibleWait.await(client.raw().txn(txn));
        if (response.getSucceeded()) {
            return response.getResponses(0).getResponsePut().toBuilder()
                    .setHeader(response.getHeader())
                    .build();
        }
        if (ttlSeconds != null) {
            // A script that polls must not pile up leases. If this call fails, the lease expires by itself.
            InterruptibleWait.await(client.leases().revoke(put.getLease()).handle((revoked, failure) -> true));
        }
        throw CommandFailed.conflict("nothing was written: the key " + RawArgumentBytes.quoted(key)
                + (expected == 0 ? " exists already" : " does not have the mod_revision " + expected)
                + "; read it with \"kv get KEY -w json\"");
    }

    PutRequest request() {
        return PutRequest.newBuilder()
                .setKey(RawArgumentBytes.of(key))
                .setValue(keepValue ? ByteString.EMPTY : value == null ? fromInput() : RawArgumentBytes.of(value))
                .setLease(leaseId())
                .setTtl(ttlSeconds == null ? 0 : ttlSeconds)
                .setPrevKv(previous)
                .setIgnoreValue(keepValue)
                .setIgnoreLease(keepLease)
                .setAck(ack.wire())
                .build();
    }

    private long leaseId() {
        if (lease == null) {
            return 0;
        }
        try {
            return LeaseIdParser.parse(lease);
        } catch (NumberFormatException bad) {
            throw CommandFailed.usage(
                    "--lease " + RawArgumentBytes.quoted(lease) + " is not a lease id: write it in hexadecimal");
        }
    }

    private ByteString fromInput() {
        console().prompt("Type the value, and end it with Ctrl-D:");
        try (ProgressIndicator _ = ProgressIndicator.paused(console())) {
            // ByteString.readFrom reads again after the end of input, and so would need a second Ctrl-D.
            ByteString read = ByteString.copyFrom(console().in().readNBytes(MAX_VALUE_BYTES + 1));
            if (read.size() > MAX_VALUE_BYTES) {
                throw new CommandFailed("standard input has more than " + (MAX_VALUE_BYTES >> 20)
                        + " MiB, which no cluster accepts as a value: nothing was written");
            }
            if (read.isEmpty()) {
                throw CommandFailed.usage("there is no VALUE, and standard input is empty: nothing was written;"
                        + " for an empty value give \"\"");
            }
            return read;
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read the value from standard input", unreadable);
        }
    }
}
