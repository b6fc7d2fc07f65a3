package io.lockstep.cli.keys;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.LeaseIdParser;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TtlSecondsConverter;
import io.lockstep.client.KvClient;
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
        leaseId();
    }

    @Override
    public boolean readsInput() {
        return value == null && !keepValue;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        ack.checkServer(client);
        PutResponse answer = InterruptibleWait.await(client.raw().put(request()));
        output.printer().put(out, answer);
        if ("-".equals(value) && console().terminal()) {
            console().note("kv: the value is now \"-\"; to read it from standard input, leave VALUE out");
        }
        return AckOption.report(answer.getHeader(), client, console());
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
