package io.lockstep.cli.admin;

import io.lockstep.api.RangeRequest;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "compact",
        aliases = "compaction",
        description = "Discards the history before a revision.",
        footer = {
            "",
            "Examples:",
            "  kv compact 1000                        reads at revisions below 1000 fail from now on",
            "  kv compact latest                      keeps only the newest revision",
            "  kv compact 1000 --physical             also waits until the history is removed from disk"
        })
final class CompactCommand extends ClientCommand {
    private static final String LATEST = "latest";

    @Parameters(
            index = "0",
            paramLabel = "REVISION",
            description = "The oldest revision that stays readable, or \"latest\".")
    String wanted = "";

    @Option(names = "--physical", description = "Wait until the history is removed from disk.")
    boolean physical;

    CompactCommand(Console console) {
        super(console);
    }

    @Override
    public ProgressIndicator progress() {
        return ProgressIndicator.of(console(), "compacting");
    }

    @Override
    public void check() {
        if (!wanted.equals(LATEST)) {
            number();
        }
    }

    private long number() {
        try {
            return Long.parseLong(wanted);
        } catch (NumberFormatException e) {
            throw CommandFailed.usage(
                    "REVISION " + RawArgumentBytes.quoted(wanted) + " is not a whole number, nor " + LATEST);
        }
    }

    private static long newest(KvClient client) {
        RangeRequest any = RangeRequest.newBuilder()
                .setKey(PagedKeyReader.ZERO)
                .setCountOnly(true)
                .build();
        return InterruptibleWait.await(client.raw().range(any)).getHeader().getRevision();
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        long revision = wanted.equals(LATEST) ? newest(client) : number();
        try {
            InterruptibleWait.await(client.maintenance().compact(revision, physical));
        } catch (ClientException failed) {
            if (ErrorExplainer.isCompacted(failed) && wanted.equals(LATEST)) {
                out.line("revision " + revision + " is already compacted");
                return CommandFailed.DONE;
            }
            if (ErrorExplainer.isCompacted(failed)) {
                throw ErrorExplainer.withAdvice(
                        failed, "the history before revision " + revision + " is already discarded");
            }
            if (ErrorExplainer.isFutureRevision(failed)) {
                throw ErrorExplainer.withAdvice(
                        failed,
                        "the store has not reached revision " + revision
                                + ": \"kv compact latest\" takes the newest one");
            }
            throw failed;
        }
        out.line("compacted revision " + revision);
        return CommandFailed.DONE;
    }
}
