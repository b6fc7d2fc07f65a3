package io.lockstep.cli.keys;

import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.ExportedKey;
import io.lockstep.cli.output.JsonLinesStream;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.scan.LeaseLookup;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description = "Exports the keys with a prefix as JSON lines, all read at one revision.",
        footer = {
            "",
            "A line is {\"key\":\"a\",\"value\":\"1\"}. Bytes that are not UTF-8 are in \"key_base64\" or"
                    + " \"value_base64\". A key with a lease also has \"lease\" and \"ttl\". History, users and roles are"
                    + " not exported; \"kv snapshot save\" includes them.",
            "",
            "Examples:",
            "  kv export app/ app.jsonl               the file is replaced once the export is complete",
            "  kv export \"\" > all.jsonl               all keys",
            "  kv export app/ --rev 1200 | kv import  writes back what the keys held at revision 1200"
        })
final class ExportCommand extends ClientCommand {
    @Parameters(
            index = "0",
            paramLabel = "PREFIX",
            description = "The prefix of the keys to export, or \"\" for all keys.")
    String prefix = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "The file to write. Default: standard output.")
    String file = "-";

    @Mixin
    ReadOptions read = new ReadOptions();

    /** An option that is accepted and ignored, because users of {@code kv get} type it out of habit. */
    @Option(names = "--prefix", hidden = true)
    boolean isPrefix;

    ExportCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        read.check();
    }

    @Override
    public boolean offersStaleReads() {
        return true;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        KeyRange range = KeyRange.prefix(RawArgumentBytes.of(prefix));
        RangeResponse counted = InterruptibleWait.await(
                client.raw().range(read.first(range).setCountOnly(true).build()));
        long revision = read.revisionOf(counted);
        OutputFile target = OutputFile.ofText(RawArgumentBytes.text(file), console());
        if (counted.getCount() == 0 && target.hasContent()) {
            throw new CommandFailed("no key has the prefix " + RawArgumentBytes.quoted(prefix) + ", so "
                    + RawArgumentBytes.text(file) + " stays as it is: check the prefix, or delete the file");
        }
        try {
            target.write(
                    stream -> write(client, new PagedKeyReader(client, revision, range), counted.getCount(), stream));
        } catch (ClientException failed) {
            throw ReadOptions.incomplete(
                    "export", failed, connection.logInUser(console()).isPresent());
        } catch (IOException failed) {
            throw target.isStandardOutput()
                    ? new UncheckedIOException(failed)
                    : new CommandFailed("nothing was exported: " + ExceptionMessages.of(failed));
        }
        if (!target.isStandardOutput()) {
            out.line("exported " + SitePrinter.number(counted.getCount()) + " keys at revision " + revision + " to "
                    + RawArgumentBytes.text(file));
        }
        if (counted.getCount() == 0) {
            console().note("no key has the prefix " + RawArgumentBytes.quoted(prefix));
        }
        return CommandFailed.DONE;
    }

    private void write(KvClient client, PagedKeyReader reader, long total, OutputStream stream) throws IOException {
        JsonLinesStream export = new JsonLinesStream(stream);
        try (ProgressIndicator progress = ProgressIndicator.of(console(), "exporting")) {
            long done = 0;
            for (List<KeyValue> page = reader.next(); !page.isEmpty(); page = reader.next()) {
                writePage(client, page, reader.revision(), export);
                done += page.size();
                progress.count(done, total, "keys");
            }
        }
        export.finish();
    }

    /** Writes line by line. A buffer for the whole page would outlive young collections, and so grow the heap. */
    private void writePage(KvClient client, List<KeyValue> page, long revision, OutputStream export)
            throws IOException {
        Map<Long, LeaseTimeToLiveResponse> leases = LeaseLookup.of(
                client,
                page.stream()
                        .map(KeyValue::getLease)
                        .filter(id -> id != 0)
                        .distinct()
                        .toList(),
                revision);
        // The TTL of a lease that has ended is unknown. If the lease ended during the export, its keys are gone, and
        // may
        // expire at once. But an earlier revision is exported to bring its keys back, so the user must choose a TTL.
        long ttlIfEnded = read.revision > 0 ? 0 : 1;
        for (KeyValue key : page) {
            LeaseTimeToLiveResponse lease = leases.get(key.getLease());
            long ttl = lease == null ? 0 : Math.max(ttlIfEnded, lease.getGrantedTTL());
            OutputBuffer line = console().buffer();
            new ExportedKey(key.getKey(), key.getValue(), key.getLease(), ttl).print(line);
            line.writeTo(export);
        }
    }
}
