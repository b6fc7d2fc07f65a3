package io.lockstep.cli.keys;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RangeOptions;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "del",
        description = "Deletes a key or a range of keys, and prints how many were deleted.",
        footer = {
            "",
            "Examples:",
            "  kv del greeting",
            "  kv del user/ --prefix --prev-kv        deletes and prints all keys with the prefix user/",
            "  kv del a c --range                     the keys from a up to c, excluding c"
        })
final class DelCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the first key of the range.")
    String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "The end of the range (exclusive).")
    @Nullable
    String end;

    @Mixin
    RangeOptions keys = new RangeOptions();

    @Option(
            names = "--range",
            description =
                    "Delete from KEY up to END at once. Without it, a terminal shows a warning, and the command waits 2 s.")
    boolean range;

    @Option(names = "--prev-kv", description = "Also print the deleted keys and their values.")
    boolean previous;

    @Mixin
    AckOption ack = new AckOption();

    DelCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        // In a script, an empty prefix is usually a variable that is not set.
        if (key.isEmpty() && !keys.fromKey && !console().isEtcdctl()) {
            throw CommandFailed.usage("the " + (keys.prefix ? "prefix" : "key")
                    + " is empty, so nothing was deleted: to delete all keys, run kv del \"\" --from-key");
        }
        keys.check(key, end);
        if (range && end == null) {
            throw CommandFailed.usage("--range needs the end of the range: kv del KEY END --range");
        }
    }

    @Override
    public boolean printsProtobuf() {
        return true;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        if (end != null && !range && (console().terminal() || console().isInteractive())) {
            warnAndWait(end);
        }
        ack.checkServer(client);
        DeleteRangeResponse response = InterruptibleWait.await(client.raw().delete(request()));
        if (response.getHeader().hasRevisionKnown() && output.format == Format.simple) {
            out.line("accepted"); // the number of deleted keys is not known yet
        } else {
            output.printer().delete(out, response);
            explain(client, response.getDeleted());
        }
        return AckOption.report(response.getHeader(), client, console());
    }

    /** As etcdctl does, because the user may have meant two keys. A script has nobody who could interrupt it. */
    private void warnAndWait(String rangeEnd) {
        try (ProgressIndicator _ = ProgressIndicator.paused(console())) {
            console()
                    .note("kv: two keys are a range: all keys from " + RawArgumentBytes.quoted(key) + " up to "
                            + RawArgumentBytes.quoted(rangeEnd)
                            + " will be deleted in 2 s. Press Ctrl-C to cancel; --range avoids the delay");
            Thread.sleep(2_000);
        } catch (InterruptedException cancelled) {
            throw InterruptibleWait.interrupted();
        }
    }

    private void explain(KvClient client, long deleted) {
        if (deleted == 0 && keys.isSingle(end)) {
            new MissingPrefixFlagHint(client, console()).ofKey(key);
        } else if (deleted == 0 && keys.prefix) {
            new MissingPrefixFlagHint(client, console()).ofPrefix(key);
        }
    }

    DeleteRangeRequest request() {
        KeyRange asked = keys.of(key, end);
        return DeleteRangeRequest.newBuilder()
                .setKey(asked.key())
                .setRangeEnd(asked.end())
                .setPrevKv(previous)
                .setAck(ack.wire())
                .build();
    }
}
